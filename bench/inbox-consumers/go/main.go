// Applies payments once, with the recipe or with Kafka's client. InboxPass.java describes the variables.
// bench/inbox and .ci/sdks copy the recipe to the directory inbox, beside a copy of this module.
package main

import (
	"context"
	"database/sql"
	"encoding/binary"
	"log"
	"os"
	"strings"
	"time"

	rmq "github.com/apache/rocketmq-clients/golang/v5"
	"github.com/apache/rocketmq-clients/golang/v5/credentials"
	_ "github.com/jackc/pgx/v5/stdlib"

	"triadmq.example/payments/inbox"
)

var (
	group  = os.Getenv("GROUP")
	topics = strings.Split(os.Getenv("TOPICS"), ",")
)

func pay(ctx context.Context, tx *sql.Tx, body []byte) error {
	const update = "UPDATE accounts SET payments = payments + 1, faults = faults + (payments + 1 <> $1)::int WHERE id = $2"
	_, err := tx.ExecContext(ctx, update, binary.BigEndian.Uint32(body[4:]), binary.BigEndian.Uint32(body))
	return err
}

func consumeWithRecipe(db *sql.DB) {
	subscriptions := map[string]*rmq.FilterExpression{}
	for _, topic := range topics {
		subscriptions[topic] = rmq.SUB_ALL
	}
	config := rmq.Config{Endpoint: os.Getenv("SERVERS"), ConsumerGroup: group, Credentials: &credentials.SessionCredentials{}}
	consumer := must(rmq.NewSimpleConsumer(&config,
		rmq.WithSimpleSubscriptionExpressions(subscriptions), rmq.WithSimpleAwaitDuration(20*time.Second)))
	consumer.SetRequestTimeout(30 * time.Second)
	check(consumer.Start())
	effect := func(ctx context.Context, tx *sql.Tx, message *rmq.MessageView) error {
		return pay(ctx, tx, message.GetBody())
	}
	inbox.Inbox{Group: group, Dialect: inbox.PostgreSQL, DB: db, Key: (*rmq.MessageView).GetMessageId, Effect: effect}.
		Consume(context.Background(), consumer)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func main() {
	db := must(sql.Open("pgx", os.Getenv("DATABASE_URL")))
	if os.Getenv("SYSTEM") == "kafka" {
		consumeFromKafka(db)
	} else {
		consumeWithRecipe(db)
	}
}
