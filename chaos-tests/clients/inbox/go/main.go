// Runs the recipe inbox.go as the judge directs. InboxMember.java of the system tests describes the lines.
// The judge and .ci/sdks copy the recipe to the directory inbox, beside a copy of this module.
package main

import (
	"bufio"
	"context"
	"database/sql"
	"encoding/hex"
	"errors"
	"fmt"
	"log"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	rmq "github.com/apache/rocketmq-clients/golang/v5"
	"github.com/apache/rocketmq-clients/golang/v5/credentials"
	v2 "github.com/apache/rocketmq-clients/golang/v5/protocol/v2"
	_ "github.com/go-sql-driver/mysql"
	_ "github.com/jackc/pgx/v5/stdlib"
	_ "github.com/lib/pq"
	"google.golang.org/grpc"

	"triadmq.example/consumer/inbox"
)

var (
	answers = make(chan string)
	asking  sync.Mutex
	bodies  = map[string]string{} // By message id.
)

var running, stop = context.WithCancel(context.Background())

func readAnswers() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		answers <- lines.Text()
	}
	os.Exit(0)
}

func ask(question string) string {
	asking.Lock()
	defer asking.Unlock()
	fmt.Println(question)
	return <-answers
}

func key(message *rmq.MessageView) string {
	bodies[message.GetMessageId()] = string(message.GetBody())
	return ask(fmt.Sprintf("received %s %s", message.GetBody(), message.GetMessageId()))
}

func effect(ctx context.Context, tx *sql.Tx, message *rmq.MessageView) error {
	for answer := ask("effect " + string(message.GetBody())); answer != ""; answer = ask("effect") {
		if answer == "stop" {
			stop()
			return nil
		}
		fields := strings.Split(answer, "\t")
		bytes := must(hex.DecodeString(fields[2]))
		values := map[string][]any{"none": {}, "text": {string(bytes)}, "bytes": {bytes}}[fields[1]]
		if _, err := tx.ExecContext(ctx, fields[0], values...); err != nil {
			return err
		}
	}
	return nil
}

type wrappedConsumer struct{ rmq.SimpleConsumer }

func (consumer wrappedConsumer) Ack(ctx context.Context, message *rmq.MessageView) error {
	if ask("ack "+string(message.GetBody())) != "send" {
		return errors.New("the judge has dropped the acknowledgement")
	}
	return consumer.SimpleConsumer.Ack(ctx, message)
}

// judgeAcknowledgements adds an interceptor behind the recipe's.
func judgeAcknowledgements() {
	connect := rmq.NewRpcClient
	option := rmq.WithRpcClientConnOption(rmq.WithDialOptions(grpc.WithChainUnaryInterceptor(sendAllowed)))
	rmq.NewRpcClient = func(target string, options ...rmq.RpcClientOption) (rmq.RpcClient, error) {
		return connect(target, append(options, option)...)
	}
}

func sendAllowed(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	if ack, ok := request.(*v2.AckMessageRequest); ok {
		ack.Entries = slices.DeleteFunc(ack.Entries, func(entry *v2.AckMessageEntry) bool {
			return ask("ack "+bodies[entry.MessageId]) != "send"
		})
	}
	return invoke(ctx, method, request, reply, conn, options...) // The broker refuses a request without entries.
}

// A driver's name can have options, as in mysql?clientFoundRows=true.
func open() (*sql.DB, inbox.Dialect) {
	driver, options, _ := strings.Cut(os.Getenv("DRIVER"), "?")
	address := must(url.Parse(os.Getenv("DATABASE_URL")))
	if driver == "mysql" {
		source := fmt.Sprintf("%s@tcp(%s)%s?%s", address.User, address.Host, address.Path, options)
		return must(sql.Open(driver, source)), inbox.MySQL
	}
	return must(sql.Open(driver, address.String()+"?sslmode=disable")), inbox.PostgreSQL
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	go readAnswers()
	isWrapped := os.Getenv("WRAPS_CONSUMER") == "true"
	if !isWrapped {
		judgeAcknowledgements()
	}
	group := os.Getenv("GROUP")
	config := rmq.Config{Endpoint: os.Getenv("ENDPOINTS"), ConsumerGroup: group, Credentials: &credentials.SessionCredentials{}}
	consumer := must(rmq.NewSimpleConsumer(&config,
		rmq.WithSimpleSubscriptionExpressions(map[string]*rmq.FilterExpression{os.Getenv("TOPIC"): rmq.SUB_ALL}),
		rmq.WithSimpleAwaitDuration(5*time.Second)))
	consumer.SetRequestTimeout(30 * time.Second)
	if err := consumer.Start(); err != nil {
		log.Fatal(err)
	}
	if isWrapped {
		consumer = wrappedConsumer{consumer}
	}
	db, dialect := open()
	lease := must(time.ParseDuration(os.Getenv("LEASE_SECONDS") + "s"))
	inbox.Inbox{Group: group, Dialect: dialect, DB: db, Key: key, Effect: effect, Lease: lease}.
		Consume(running, consumer)
}
