//go:build remoting

// The verbs for rocketmq-client-go, built in the module of examples/go.
// The endpoints are NameServers, "simple" is a PullConsumer, and a message group is a sharding key.
// Every client must name its NameServers: the library's default asks a public host for them.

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

	"github.com/apache/rocketmq-client-go/v2"
	"github.com/apache/rocketmq-client-go/v2/consumer"
	"github.com/apache/rocketmq-client-go/v2/primitive"
	"github.com/apache/rocketmq-client-go/v2/producer"
)

type pullConsumer struct {
	rocketmq.PullConsumer
	wait time.Duration
	// The batch of each received message, by message id.
	batches sync.Map
}

// The command of each transactional send in flight, by message.
var transactions sync.Map

func (c command) credentials() primitive.Credentials {
	return primitive.Credentials{AccessKey: c.Get("user"), SecretKey: c.Get("password")}
}

func (c command) report(message *primitive.MessageExt) {
	fields := url.Values{
		"client":       {c.Get("client")},
		"id":           {message.MsgId},
		"topic":        {message.Topic},
		"body":         {base64.StdEncoding.EncodeToString(message.Body)},
		"keys":         {strings.TrimSpace(message.GetKeys())},
		"attempt":      {fmt.Sprint(message.ReconsumeTimes + 1)},
		"tag":          {message.GetTags()},
		"messageGroup": {message.GetShardingKey()},
		"deliverAt":    {message.GetProperty(primitive.PropertyTimerDeliverMS)},
	}
	for name, value := range message.GetProperties() {
		// The names of system properties have capitals.
		if name == strings.ToLower(name) {
			fields.Set("p."+name, value)
		}
	}
	fmt.Println(fields.Encode())
}

func resolution(name string) primitive.LocalTransactionState {
	switch strings.ToLower(name) {
	case "commit":
		return primitive.CommitMessageState
	case "rollback":
		return primitive.RollbackMessageState
	}
	return primitive.UnkonwnState
}

func (command) ExecuteLocalTransaction(message *primitive.Message) primitive.LocalTransactionState {
	send, _ := transactions.Load(message)
	return resolution(send.(command).Get("end"))
}

func (c command) CheckLocalTransaction(half *primitive.MessageExt) primitive.LocalTransactionState {
	c.report(half)
	return resolution(c.Get("check"))
}

func (c command) startProducer() error {
	options := []producer.Option{
		producer.WithNameServer(strings.Split(c.Get("endpoints"), ";")),
		producer.WithInstanceName(c.Get("client")),
		producer.WithGroupName(c.Get("topic")),
		producer.WithCredentials(c.credentials()),
	}
	if c.Get("fifo") == "true" {
		options = append(options, producer.WithQueueSelector(producer.NewHashQueueSelector()))
	}
	if c.Has("timeoutMillis") {
		options = append(options, producer.WithSendMsgTimeout(c.duration("timeoutMillis")))
	}
	if c.Has("check") {
		return c.start(rocketmq.NewTransactionProducer(c, options...))
	}
	return c.start(rocketmq.NewProducer(options...))
}

func (c command) message() (*primitive.Message, error) {
	body, err := base64.StdEncoding.DecodeString(c.Get("body"))
	message := primitive.NewMessage(c.Get("topic"), body)
	for name := range c.Values {
		switch value := c.Get(name); {
		case name == "tag":
			message.WithTag(value)
		case name == "keys":
			message.WithKeys(strings.Fields(value))
		case name == "messageGroup":
			message.WithShardingKey(value)
		case name == "deliverAt":
			message.WithDelayTimestamp(time.UnixMilli(c.number(name)))
		case strings.HasPrefix(name, "p."):
			message.WithProperty(name[2:], value)
		}
	}
	return message, err
}

func (c command) send(client any) (*primitive.SendResult, error) {
	message, err := c.message()
	if err != nil {
		return nil, err
	}
	if !c.Has("end") {
		return client.(rocketmq.Producer).SendSync(context.Background(), message)
	}
	transactions.Store(message, c)
	defer transactions.Delete(message)
	result, err := client.(rocketmq.TransactionProducer).SendMessageInTransaction(context.Background(), message)
	if err != nil {
		return nil, err
	}
	return result.SendResult, nil
}

func (c command) consumerOptions() []consumer.Option {
	options := []consumer.Option{
		consumer.WithNameServer(strings.Split(c.Get("endpoints"), ";")),
		consumer.WithInstance(c.Get("client")),
		consumer.WithGroupName(c.Get("group")),
		consumer.WithCredentials(c.credentials()),
		consumer.WithConsumerOrder(c.Get("fifo") == "true"),
	}
	if c.Has("retries") {
		options = append(options, consumer.WithMaxReconsumeTimes(int32(c.number("retries"))))
	}
	return options
}

func (c command) selector() consumer.MessageSelector {
	if c.Has("sql") {
		return consumer.MessageSelector{Type: consumer.SQL92, Expression: c.Get("sql")}
	}
	if c.Has("tags") {
		return consumer.MessageSelector{Type: consumer.TAG, Expression: c.Get("tags")}
	}
	return consumer.MessageSelector{}
}

func (c command) consume(_ context.Context, messages ...*primitive.MessageExt) (consumer.ConsumeResult, error) {
	for _, message := range messages {
		c.report(message)
		if c.Has("failTag") && message.GetTags() == c.Get("failTag") {
			if c.Get("fifo") == "true" {
				return consumer.SuspendCurrentQueueAMoment, nil
			}
			return consumer.ConsumeRetryLater, nil
		}
	}
	return consumer.ConsumeSuccess, nil
}

func (c command) startPush() error {
	client, err := rocketmq.NewPushConsumer(c.consumerOptions()...)
	if err != nil {
		return err
	}
	return c.start(client, client.Subscribe(c.Get("topic"), c.selector(), c.consume))
}

func (c command) startPull() error {
	client, err := rocketmq.NewPullConsumer(c.consumerOptions()...)
	if err != nil {
		return err
	}
	err = client.Subscribe(c.Get("topic"), c.selector())
	return c.start(&pullConsumer{PullConsumer: client, wait: c.duration("awaitMillis")}, err)
}

func (c command) receive(client *pullConsumer) (int, error) {
	batch, err := client.Poll(context.Background(), client.wait)
	if errors.Is(err, consumer.ErrNoNewMsg) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	for _, message := range batch.GetMsgList() {
		client.batches.Store(message.MsgId, batch)
		c.report(message)
	}
	return len(batch.GetMsgList()), nil
}

func (c command) run(answer url.Values) error {
	client, _ := clients.Load(c.Get("client"))
	switch c.Get("verb") {
	case "producer":
		return c.startProducer()
	case "push":
		return c.startPush()
	case "simple":
		return c.startPull()
	case "send":
		result, err := c.send(client)
		if err != nil {
			return err
		}
		if result.Status != primitive.SendOK {
			return fmt.Errorf("not acknowledged: %v", result)
		}
		answer.Set("id", result.MsgID)
		return nil
	case "receive":
		count, err := c.receive(client.(*pullConsumer))
		answer.Set("count", fmt.Sprint(count))
		return err
	case "ack":
		pull := client.(*pullConsumer)
		batch, _ := pull.batches.Load(c.Get("id"))
		pull.ACK(context.Background(), batch.(*consumer.ConsumeRequest), consumer.ConsumeSuccess)
		return nil
	}
	return fmt.Errorf("the Go client has no %s", c.Get("verb"))
}
