package main

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"strings"

	"github.com/IBM/sarama"
)

const (
	kafkaBatch = 500 // The default of Java's consumer. This client has none.
	mark       = "INSERT INTO inbox (consumer_group, topic, message_key) SELECT $1, $2, unnest($3::bytea[])" +
		" ON CONFLICT DO NOTHING RETURNING message_key"
)

// A kafkaInbox merges the partitions, so that it has one transaction at a time, as the recipe has.
type kafkaInbox struct {
	db       *sql.DB
	messages chan *sarama.ConsumerMessage
}

func consumeFromKafka(db *sql.DB) {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	consumer := must(sarama.NewConsumerGroup(strings.Split(os.Getenv("SERVERS"), ";"), group, config))
	// The only member has one session, unless the run is broken.
	check(consumer.Consume(context.Background(), topics, kafkaInbox{db, make(chan *sarama.ConsumerMessage, kafkaBatch)}))
}

func (inbox kafkaInbox) Setup(session sarama.ConsumerGroupSession) error {
	go func() {
		for first := range inbox.messages {
			batch := []*sarama.ConsumerMessage{first}
			for len(batch) < kafkaBatch && len(inbox.messages) > 0 {
				batch = append(batch, <-inbox.messages)
			}
			inbox.apply(batch)
			for _, message := range batch {
				session.MarkMessage(message, "")
			}
		}
	}()
	return nil
}

func (inbox kafkaInbox) ConsumeClaim(_ sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		inbox.messages <- message
	}
	return nil
}

func (kafkaInbox) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (inbox kafkaInbox) apply(batch []*sarama.ConsumerMessage) {
	keys := make([][]byte, len(batch))
	for i, message := range batch {
		keys[i] = fmt.Appendf(nil, "%d:%d", message.Partition, message.Offset)
	}
	tx := must(inbox.db.Begin())
	isNew := map[string]bool{}
	rows := must(tx.Query(mark, group, topics[0], keys))
	for rows.Next() {
		var key string
		check(rows.Scan(&key))
		isNew[key] = true
	}
	check(rows.Err())
	for i, message := range batch {
		if isNew[string(keys[i])] {
			check(pay(context.Background(), tx, message.Value))
		}
	}
	check(tx.Commit())
}
