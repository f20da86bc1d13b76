// An application of a RocketMQ client for Go that a test remote-controls. It takes the commands that
// grpc-java-5.2.2/src/main/java/sdk/Driver.java describes. .ci/sdks builds this file with grpc.go or with remoting.go.
package main

import (
	"bufio"
	"fmt"
	"net/url"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"
)

type command struct{ url.Values }

type starter interface{ Start() error }

var clients sync.Map

func (c command) number(name string) int64 {
	value, err := strconv.ParseInt(c.Get(name), 10, 64)
	if err != nil {
		panic(err)
	}
	return value
}

func (c command) duration(name string) time.Duration {
	return time.Duration(c.number(name)) * time.Millisecond
}

func (c command) start(client starter, err error) error {
	if err != nil {
		return err
	}
	clients.Store(c.Get("client"), client)
	return client.Start()
}

func main() {
	input := bufio.NewReader(os.Stdin)
	for {
		line, err := input.ReadString('\n')
		if err != nil {
			return
		}
		go func() {
			fields, err := url.ParseQuery(strings.TrimSpace(line))
			answer := url.Values{"call": {fields.Get("call")}}
			if err == nil {
				err = command{fields}.run(answer)
			}
			if err != nil {
				answer.Set("error", err.Error())
			}
			fmt.Println(answer.Encode())
		}()
	}
}
