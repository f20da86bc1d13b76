// Sends three messages with RocketMQ's gRPC SDK and receives them. Nothing here is specific to TriadMQ.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	rmq "github.com/apache/rocketmq-clients/golang/v5"
	"github.com/apache/rocketmq-clients/golang/v5/credentials"
)

const topic = "ExampleParcels"

func send(config rmq.Config, parcels ...string) map[string]bool {
	producer, err := rmq.NewProducer(&config, rmq.WithTopics(topic))
	check(err)
	check(producer.Start())
	ids := map[string]bool{}
	for _, parcel := range parcels {
		message := &rmq.Message{Topic: topic, Body: []byte(parcel)}
		message.SetTag("shipped")
		message.SetKeys(parcel)
		receipts, err := producer.Send(context.Background(), message)
		check(err)
		fmt.Printf("sent %s, id %s\n", parcel, receipts[0].MessageID)
		ids[receipts[0].MessageID] = true
	}
	check(producer.GracefulStop())
	return ids
}

func receive(config rmq.Config, missingIDs map[string]bool) {
	config.ConsumerGroup = "example-go-grpc-tracking"
	filters := map[string]*rmq.FilterExpression{topic: rmq.NewFilterExpression("shipped")}
	consumer, err := rmq.NewSimpleConsumer(&config,
		rmq.WithSimpleSubscriptionExpressions(filters), rmq.WithSimpleAwaitDuration(5*time.Second))
	check(err)
	check(consumer.Start())
	for len(missingIDs) > 0 {
		messages, err := consumer.Receive(context.Background(), 16, 20*time.Second)
		check(err)
		for _, message := range messages {
			fmt.Printf("received %s, id %s\n", message.GetBody(), message.GetMessageId())
			check(consumer.Ack(context.Background(), message))
			delete(missingIDs, message.GetMessageId())
		}
	}
	check(consumer.GracefulStop())
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	config := rmq.Config{Endpoint: "127.0.0.1:8081", Credentials: &credentials.SessionCredentials{}}
	if endpoints := os.Getenv("GRPC_ENDPOINTS"); endpoints != "" {
		config.Endpoint = endpoints
	}
	receive(config, send(config, "parcel-1", "parcel-2", "parcel-3"))
}
