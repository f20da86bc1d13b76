// Package inbox applies each message once: its key commits in the table inbox, in the transaction of its effect.
//
// Copy this file into your project. docs/develop/outbox-any-language.md has the table, its clean-up and examples.
package inbox

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"log"
	"slices"
	"strings"
	"sync"
	"time"

	rmq "github.com/apache/rocketmq-clients/golang/v5"
)

// A Dialect is the statement that inserts a key. MySQL also serves MariaDB.
type Dialect string

// A key has the year 9999 until its effect has ended. Others see that date only if the effect has committed by itself.
const (
	PostgreSQL Dialect = insert + "($1, $2, $3, '9999-01-01') ON CONFLICT DO NOTHING"
	MySQL      Dialect = insert + "(?, ?, ?, '9999-01-01')"
	insert             = "INSERT INTO inbox (consumer_group, topic, message_key, applied_at) VALUES "
)

// With synchronous_commit=off, a crash of PostgreSQL could lose an acknowledged effect. This turns it on for one transaction.
const durable = " RETURNING CASE current_setting('synchronous_commit') WHEN 'off'" +
	" THEN set_config('synchronous_commit', 'on', true) END"

func (dialect Dialect) ofKey() string {
	if dialect == PostgreSQL {
		return " WHERE consumer_group = $1 AND topic = $2 AND message_key = $3"
	}
	return " WHERE consumer_group = ? AND topic = ? AND message_key = ?"
}

type Inbox struct {
	Group   string // The consumer group.
	Dialect Dialect
	DB      *sql.DB
	Key     func(*rmq.MessageView) string                          // The id for rows of an outbox. Otherwise a business key.
	Effect  func(context.Context, *sql.Tx, *rmq.MessageView) error // It must close its rows, and neither commit nor hide errors.
	Lease   time.Duration                                          // A failed message comes again after this time; 0 means 30 s.
	Batch   int                                                    // The most messages in one transaction; 0 means 32.
}

// Consume runs until the context ends.
func (inbox Inbox) Consume(ctx context.Context, consumer rmq.SimpleConsumer) {
	lease := cmp.Or(inbox.Lease, 30*time.Second)
	size := 1 // It doubles while batches succeed well within their lease.
	for ctx.Err() == nil {
		messages, err := consumer.Receive(ctx, int32(size), lease)
		if err != nil && ctx.Err() == nil {
			log.Printf("cannot receive: %v", err)
			time.Sleep(time.Second)
		}
		start := time.Now()
		succeeded := inbox.consumeBatch(ctx, consumer, messages) || inbox.consumeEach(ctx, consumer, messages)
		if succeeded && time.Since(start) < lease/4 {
			size = min(cmp.Or(inbox.Batch, 32), max(size, 2*len(messages)))
		} else {
			size = 1
		}
	}
}

// consumeBatch returns whether one transaction has applied all messages. A retry gets its own, because it may fail again.
func (inbox Inbox) consumeBatch(ctx context.Context, consumer rmq.SimpleConsumer, messages []*rmq.MessageView) bool {
	if len(messages) < 2 || slices.ContainsFunc(messages, isRetry) {
		return false
	}
	if err := inbox.apply(ctx, messages); err != nil {
		log.Printf("applying %d messages one by one, after: %v", len(messages), err)
		return false
	}
	var acks sync.WaitGroup
	for _, message := range messages {
		acks.Go(func() { acknowledge(ctx, consumer, message) })
	}
	acks.Wait()
	return true
}

// consumeEach gives each message its own transaction, and returns whether none has failed.
func (inbox Inbox) consumeEach(ctx context.Context, consumer rmq.SimpleConsumer, messages []*rmq.MessageView) bool {
	failedGroups := map[string]bool{}
	for _, message := range messages {
		group := *cmp.Or(message.GetMessageGroup(), new(""))
		// It must not overtake the failed message. In an ordered batch, only the first message can be a retry.
		if failedGroups[group] && !isRetry(message) {
			continue
		}
		if err := inbox.ApplyOnce(ctx, message); err != nil {
			log.Printf("message %s has failed: %v", message.GetMessageId(), err)
			failedGroups[group] = true
		} else {
			acknowledge(ctx, consumer, message)
		}
	}
	return len(failedGroups) == 0
}

func isRetry(message *rmq.MessageView) bool {
	return message.GetDeliveryAttempt() > 1
}

func acknowledge(ctx context.Context, consumer rmq.SimpleConsumer, message *rmq.MessageView) {
	if err := consumer.Ack(ctx, message); err != nil { // The message comes again, as a duplicate.
		log.Printf("cannot acknowledge message %s: %v", message.GetMessageId(), err)
	}
}

// ApplyOnce runs the effect unless the key is in the table. It waits for another transaction that has inserted the same key.
func (inbox Inbox) ApplyOnce(ctx context.Context, message *rmq.MessageView) error {
	return inbox.apply(ctx, []*rmq.MessageView{message})
}

func (inbox Inbox) apply(ctx context.Context, messages []*rmq.MessageView) error {
	keys := make([][]byte, len(messages))
	for i, message := range messages {
		keys[i] = []byte(inbox.Key(message))
		if len(keys[i]) == 0 || len(keys[i]) > 255 { // Without strict mode, MySQL would cut a longer key.
			return fmt.Errorf("a key must have 1 to 255 bytes, but has %d", len(keys[i]))
		}
	}
	conn, err := inbox.DB.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	apply := func() error { return inbox.transact(ctx, conn, messages, keys) }
	if inbox.Dialect == PostgreSQL {
		return apply()
	}
	return withoutAutocommit(ctx, conn, apply)
}

// With autocommit, MySQL would commit each statement that follows a hidden deadlock by itself.
func withoutAutocommit(ctx context.Context, conn *sql.Conn, apply func() error) error {
	restored := false
	defer func() {
		if !restored { // This error makes the pool drop the connection.
			_ = conn.Raw(func(any) error { return driver.ErrBadConn })
		}
	}()
	if _, err := conn.ExecContext(ctx, "SET @inbox_autocommit = @@autocommit, autocommit = 0"); err != nil {
		return err
	}
	if err := apply(); err != nil {
		return err
	}
	_, err := conn.ExecContext(ctx, "SET autocommit = @inbox_autocommit")
	restored = err == nil
	return err
}

func (inbox Inbox) transact(ctx context.Context, conn *sql.Conn, messages []*rmq.MessageView, keys [][]byte) error {
	tx, err := conn.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback() // It does nothing after a commit.
	for i, message := range messages {
		isNew, err := inbox.insertKey(ctx, tx, message.GetTopic(), keys[i])
		if err != nil {
			return err
		}
		if !isNew {
			if len(messages) > 1 { // The transaction's snapshot may be older than the duplicate's effect.
				return fmt.Errorf("message %s is a duplicate", message.GetMessageId())
			}
			return inbox.requireFinished(ctx, tx, message.GetTopic(), keys[i])
		}
		if err := inbox.runEffect(ctx, tx, message, keys[i]); err != nil {
			return err
		}
	}
	return tx.Commit()
}

// runEffect finishes the key before the next one is inserted, so an effect that commits spoils only its own key.
func (inbox Inbox) runEffect(ctx context.Context, tx *sql.Tx, message *rmq.MessageView, key []byte) error {
	// The release fails if the effect has hidden a rollback. A commit could still report success.
	if _, err := tx.ExecContext(ctx, "SAVEPOINT inbox"); err != nil {
		return err
	}
	if err := inbox.Effect(ctx, tx, message); err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, "RELEASE SAVEPOINT inbox"); err != nil {
		return err
	}
	finish := "UPDATE inbox SET applied_at = CURRENT_TIMESTAMP" + inbox.Dialect.ofKey()
	if inbox.Dialect == PostgreSQL {
		finish += durable
	}
	_, err := tx.ExecContext(ctx, finish, inbox.Group, message.GetTopic(), key)
	return err
}

func (inbox Inbox) requireFinished(ctx context.Context, tx *sql.Tx, topic string, key []byte) error {
	query := "SELECT count(*) FROM inbox" + inbox.Dialect.ofKey() + " AND applied_at > '9000-01-01'"
	var unfinished int
	if err := tx.QueryRowContext(ctx, query, inbox.Group, topic, key).Scan(&unfinished); err != nil {
		return err
	}
	if unfinished > 0 {
		return fmt.Errorf("the effect of key %q has committed by itself, and may be incomplete", key)
	}
	return nil
}

func (inbox Inbox) insertKey(ctx context.Context, tx *sql.Tx, topic string, key []byte) (bool, error) {
	result, err := tx.ExecContext(ctx, string(inbox.Dialect), inbox.Group, topic, key)
	if err != nil {
		// Only the error "duplicate key" is exact on MySQL: an upsert's count depends on the driver's options.
		if strings.HasPrefix(err.Error(), "Error 1062") {
			return false, nil
		}
		return false, err
	}
	rows, err := result.RowsAffected()
	return rows == 1, err
}
