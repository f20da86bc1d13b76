// Sends three messages with RocketMQ's remoting client for Go and receives them. Nothing here is specific to TriadMQ.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strings"

	"github.com/apache/rocketmq-client-go/v2"
	"github.com/apache/rocketmq-client-go/v2/consumer"
	"github.com/apache/rocketmq-client-go/v2/primitive"
	"github.com/apache/rocketmq-client-go/v2/producer"
	"github.com/apache/rocketmq-client-go/v2/rlog"
)

const topic = "ExampleParcels"

func send(nameServers []string, parcels ...string) map[string]bool {
	client, err := rocketmq.NewProducer(producer.WithNameServer(nameServers))
	check(err)
	check(client.Start())
	ids := map[string]bool{}
	for _, parcel := range parcels {
		message := primitive.NewMessage(topic, []byte(parcel)).WithTag("shipped").WithKeys([]string{parcel})
		result, err := client.SendSync(context.Background(), message)
		check(err)
		if result.Status != primitive.SendOK {
			log.Fatalf("%s was not acknowledged: %v", parcel, result)
		}
		fmt.Printf("sent %s, id %s\n", parcel, result.MsgID)
		ids[result.MsgID] = true
	}
	check(client.Shutdown())
	return ids
}

func receive(nameServers []string, missingIDs map[string]bool) {
	client, err := rocketmq.NewPushConsumer(
		consumer.WithNameServer(nameServers), consumer.WithGroupName("example-go-tracking"))
	check(err)
	received := make(chan string)
	listener := func(_ context.Context, messages ...*primitive.MessageExt) (consumer.ConsumeResult, error) {
		for _, message := range messages {
			fmt.Printf("received %s, id %s\n", message.Body, message.MsgId)
			received <- message.MsgId
		}
		return consumer.ConsumeSuccess, nil
	}
	check(client.Subscribe(topic, consumer.MessageSelector{Type: consumer.TAG, Expression: "shipped"}, listener))
	check(client.Start())
	for len(missingIDs) > 0 {
		delete(missingIDs, <-received)
	}
	check(client.Shutdown())
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	rlog.SetLogLevel("error")
	nameServers := []string{"127.0.0.1:9876"}
	if addresses := os.Getenv("NAMESRV_ADDR"); addresses != "" {
		nameServers = strings.Split(addresses, ";")
	}
	receive(nameServers, send(nameServers, "parcel-1", "parcel-2", "parcel-3"))
}
