//go:build !remoting

// The verbs for RocketMQ's gRPC SDK, built in the module of examples/grpc/go.

package main

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"time"

	rmq "github.com/apache/rocketmq-clients/golang/v5"
	"github.com/apache/rocketmq-clients/golang/v5/credentials"
)

// The last delivery of each message to a SimpleConsumer, by client and message id.
var deliveries sync.Map

func (c command) report(message *rmq.MessageView) {
	fields := url.Values{
		"client":  {c.Get("client")},
		"id":      {message.GetMessageId()},
		"topic":   {message.GetTopic()},
		"body":    {base64.StdEncoding.EncodeToString(message.GetBody())},
		"keys":    {strings.Join(message.GetKeys(), " ")},
		"attempt": {fmt.Sprint(message.GetDeliveryAttempt())},
	}
	if tag := message.GetTag(); tag != nil {
		fields.Set("tag", *tag)
	}
	if group := message.GetMessageGroup(); group != nil {
		fields.Set("messageGroup", *group)
	}
	if due := message.GetDeliveryTimestamp(); due != nil {
		fields.Set("deliverAt", fmt.Sprint(due.UnixMilli()))
	}
	for name, value := range message.GetProperties() {
		fields.Set("p."+name, value)
	}
	fmt.Println(fields.Encode())
}

func (c command) config() *rmq.Config {
	return &rmq.Config{
		Endpoint:      c.Get("endpoints"),
		ConsumerGroup: c.Get("group"),
		Credentials:   &credentials.SessionCredentials{AccessKey: c.Get("user"), AccessSecret: c.Get("password")},
	}
}

func (c command) startWithTimeout(client starter, err error) error {
	if err == nil && c.Has("timeoutMillis") {
		client.(interface{ SetRequestTimeout(time.Duration) }).SetRequestTimeout(c.duration("timeoutMillis"))
	}
	return c.start(client, err)
}

func (c command) filters() map[string]*rmq.FilterExpression {
	filter := rmq.SUB_ALL
	if c.Has("sql") {
		filter = rmq.NewFilterExpressionWithType(c.Get("sql"), rmq.SQL92)
	} else if c.Has("tags") {
		filter = rmq.NewFilterExpression(c.Get("tags"))
	}
	return map[string]*rmq.FilterExpression{c.Get("topic"): filter}
}

func (c command) check(half *rmq.MessageView) rmq.TransactionResolution {
	c.report(half)
	// The zero value means unknown.
	return map[string]rmq.TransactionResolution{"COMMIT": rmq.COMMIT, "ROLLBACK": rmq.ROLLBACK}[c.Get("check")]
}

func (c command) consume(message *rmq.MessageView) rmq.ConsumerResult {
	c.report(message)
	if tag := message.GetTag(); tag != nil && c.Has("failTag") && *tag == c.Get("failTag") {
		return rmq.FAILURE
	}
	return rmq.SUCCESS
}

func (c command) message() (*rmq.Message, error) {
	body, err := base64.StdEncoding.DecodeString(c.Get("body"))
	message := &rmq.Message{Topic: c.Get("topic"), Body: body}
	for name := range c.Values {
		switch value := c.Get(name); {
		case name == "tag":
			message.SetTag(value)
		case name == "keys":
			message.SetKeys(strings.Fields(value)...)
		case name == "messageGroup":
			message.SetMessageGroup(value)
		case name == "deliverAt":
			message.SetDelayTimestamp(time.UnixMilli(c.number(name)))
		case name == "priority":
			err = errors.Join(err, message.SetPriority(int32(c.number(name))))
		case strings.HasPrefix(name, "p."):
			message.AddProperty(name[2:], value)
		}
	}
	return message, err
}

func (c command) send(producer rmq.Producer) ([]*rmq.SendReceipt, error) {
	message, err := c.message()
	if err != nil {
		return nil, err
	}
	if !c.Has("end") {
		return producer.Send(context.Background(), message)
	}
	transaction := producer.BeginTransaction()
	receipts, err := producer.SendWithTransaction(context.Background(), message, transaction)
	if err == nil && c.Get("end") == "commit" {
		err = transaction.Commit()
	} else if err == nil && c.Get("end") == "rollback" {
		err = transaction.RollBack()
	}
	return receipts, err
}

func (c command) receive(consumer rmq.SimpleConsumer) (int, error) {
	messages, err := consumer.Receive(context.Background(), int32(c.number("max")), c.duration("invisibleMillis"))
	for _, message := range messages {
		deliveries.Store(c.Get("client")+" "+message.GetMessageId(), message)
		c.report(message)
	}
	return len(messages), err
}

func (c command) delivery() *rmq.MessageView {
	message, _ := deliveries.Load(c.Get("client") + " " + c.Get("id"))
	return message.(*rmq.MessageView)
}

func (c command) run(answer url.Values) error {
	client, _ := clients.Load(c.Get("client"))
	switch c.Get("verb") {
	case "producer":
		checker := rmq.WithTransactionChecker(&rmq.TransactionChecker{Check: c.check})
		return c.startWithTimeout(rmq.NewProducer(c.config(), rmq.WithTopics(c.Get("topic")), checker))
	case "simple":
		return c.startWithTimeout(rmq.NewSimpleConsumer(c.config(), rmq.WithSimpleSubscriptionExpressions(c.filters()),
			rmq.WithSimpleAwaitDuration(c.duration("awaitMillis"))))
	case "push":
		return c.startWithTimeout(rmq.NewPushConsumer(c.config(), rmq.WithPushSubscriptionExpressions(c.filters()),
			rmq.WithPushMessageListener(&rmq.FuncMessageListener{Consume: c.consume})))
	case "send":
		receipts, err := c.send(client.(rmq.Producer))
		if err == nil {
			answer.Set("id", receipts[0].MessageID)
			answer.Set("handle", receipts[0].RecallHandle)
		}
		return err
	case "recall":
		id, err := client.(rmq.Producer).Recall(context.Background(), c.Get("topic"), c.Get("handle"))
		answer.Set("id", id)
		return err
	case "receive":
		count, err := c.receive(client.(rmq.SimpleConsumer))
		answer.Set("count", fmt.Sprint(count))
		return err
	case "ack":
		return client.(rmq.SimpleConsumer).Ack(context.Background(), c.delivery())
	case "hide":
		return client.(rmq.SimpleConsumer).ChangeInvisibleDuration(c.delivery(), c.duration("invisibleMillis"))
	}
	return fmt.Errorf("the Go SDK has no %s", c.Get("verb"))
}
