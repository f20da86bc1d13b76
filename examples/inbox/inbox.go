// Package inbox applies each message once: its key commits in the table inbox, in the transaction of its effect.
//
// Copy this file into your project. docs/develop/outbox-any-language.md has the table, its clean-up and examples.
package inbox

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"log"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	rmq "github.com/apache/rocketmq-clients/golang/v5"
	v2 "github.com/apache/rocketmq-clients/golang/v5/protocol/v2"
	"google.golang.org/grpc"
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

const (
	// PostgreSQL reads this cursor at a commit, which then fails. So no effect can commit until the recipe has closed it.
	forbidCommit = "DECLARE inbox_batch CURSOR WITH HOLD FOR SELECT 1 / (random() * 0)::int AS commit_in_an_effect"
	// This setting does not affect the open transaction, and PostgreSQL tells the driver when a rollback has undone it.
	watchRollback = "SET LOCAL default_transaction_read_only = on"
	insertAll     = "INSERT INTO inbox (consumer_group, topic, message_key, applied_at)" +
		" SELECT $1, $2, unnest($3::bytea[]), CURRENT_TIMESTAMP ON CONFLICT DO NOTHING" + durable
)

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
	Batch   int                                                    // The most messages in one transaction; 0 means 256.
}

// Consume runs until the context ends.
func (inbox Inbox) Consume(ctx context.Context, consumer rmq.SimpleConsumer) {
	lease := cmp.Or(inbox.Lease, 30*time.Second)
	if !strings.HasSuffix(reflect.TypeOf(consumer).String(), ".defaultSimpleConsumer") {
		inbox.Batch = 1 // A batch would bypass a wrapper's own Ack.
	}
	// A receive gets 1 s more than the context, so that messages on their way arrive and can be given back.
	receiving, cancel := context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(ctx, func() { time.AfterFunc(time.Second, cancel) })
	size := 1 // It doubles while batches succeed well within their lease.
	for ctx.Err() == nil {
		messages, err := consumer.Receive(receiving, int32(size), lease)
		if err != nil && ctx.Err() == nil {
			log.Printf("cannot receive: %v", err)
			time.Sleep(time.Second)
		}
		start := time.Now()
		mustStop := func() bool { return ctx.Err() != nil || time.Since(start) > lease/2 }
		isHealthy := inbox.consumeBatch(ctx, consumer, messages, mustStop) ||
			inbox.consumeEach(ctx, consumer, messages, mustStop) && len(messages) < 2
		size = min(cmp.Or(inbox.Batch, 256), max(size, 2*len(messages)))
		if !isHealthy || time.Since(start) > lease/4 {
			size = 1
		}
	}
}

// consumeBatch returns whether one transaction has applied all messages. A retry gets its own, because it may fail again.
func (inbox Inbox) consumeBatch(ctx context.Context, consumer rmq.SimpleConsumer, messages []*rmq.MessageView, mustStop func() bool) bool {
	if len(messages) < 2 || slices.ContainsFunc(messages, isRetry) {
		return false
	}
	batch := inbox
	batch.Effect = func(ctx context.Context, tx *sql.Tx, message *rmq.MessageView) error {
		if mustStop() {
			return errors.New("the consumer stops, or the batch has used half of its lease")
		}
		return inbox.Effect(ctx, tx, message)
	}
	if err := batch.apply(ctx, messages); err != nil {
		log.Printf("a batch of %d messages has failed: %v", len(messages), err)
		return false
	}
	acknowledge(ctx, consumer, messages...)
	return true
}

// consumeEach gives each message its own transaction, and returns whether none has failed.
func (inbox Inbox) consumeEach(ctx context.Context, consumer rmq.SimpleConsumer, messages []*rmq.MessageView, mustStop func() bool) bool {
	failedGroups := map[string]bool{}
	var remaining []*rmq.MessageView
	for _, message := range messages {
		group := *cmp.Or(message.GetMessageGroup(), new(""))
		if failedGroups[group] || mustStop() { // It must not overtake a failed message.
			remaining = append(remaining, message)
		} else if err := inbox.ApplyOnce(ctx, message); err == nil {
			acknowledge(ctx, consumer, message)
		} else if ctx.Err() != nil { // The stop has interrupted it.
			remaining = append(remaining, message)
		} else {
			log.Printf("message %s has failed: %v", message.GetMessageId(), err)
			failedGroups[group] = true
		}
	}
	giveBack(consumer, remaining)
	return len(failedGroups) == 0
}

func isRetry(message *rmq.MessageView) bool {
	return message.GetDeliveryAttempt() > 1
}

// acknowledge sends one request for all messages.
func acknowledge(ctx context.Context, consumer rmq.SimpleConsumer, messages ...*rmq.MessageView) {
	ctx = context.WithValue(context.WithoutCancel(ctx), restOfBatch{}, messages[1:])
	if err := consumer.Ack(ctx, messages[0]); err != nil {
		log.Printf("cannot acknowledge %d messages: %v", len(messages), err) // They come again, as duplicates.
	}
}

// giveBack refunds the messages' attempts if their lease has not ended. They come again as soon as their order allows.
func giveBack(consumer rmq.SimpleConsumer, messages []*rmq.MessageView) {
	var calls sync.WaitGroup
	for _, message := range messages {
		calls.Go(func() {
			if err := consumer.ChangeInvisibleDuration(message, giveBackDuration); err != nil {
				log.Printf("cannot give message %s back: %v", message.GetMessageId(), err)
			}
		})
	}
	calls.Wait()
}

type restOfBatch struct{}

// ChangeInvisibleDuration takes no context, so this otherwise useless duration tells intercept of a message to give back.
const giveBackDuration = time.Nanosecond

// intercept sets two fields of the protocol for which SimpleConsumer has no parameter.
func intercept(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, invoke grpc.UnaryInvoker, options ...grpc.CallOption) error {
	switch request := request.(type) {
	case *v2.AckMessageRequest:
		rest, _ := ctx.Value(restOfBatch{}).([]*rmq.MessageView)
		for _, next := range rest {
			request.Entries = append(request.Entries, &v2.AckMessageEntry{MessageId: next.GetMessageId(), ReceiptHandle: next.ReceiptHandle})
		}
	case *v2.ChangeInvisibleDurationRequest:
		if request.InvisibleDuration.AsDuration() == giveBackDuration {
			request.InvisibleDuration.Nanos, request.Suspend = 0, new(true)
		}
	}
	return invoke(ctx, method, request, reply, conn, options...)
}

// The SDK ignores a consumer's dial options, so the interceptor goes into the variable that opens its connections.
func init() {
	connect := rmq.NewRpcClient
	option := rmq.WithRpcClientConnOption(rmq.WithDialOptions(grpc.WithChainUnaryInterceptor(intercept)))
	rmq.NewRpcClient = func(target string, options ...rmq.RpcClientOption) (rmq.RpcClient, error) {
		return connect(target, append([]rmq.RpcClientOption{option}, options...)...)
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
	if len(messages) > 1 && inbox.Dialect == PostgreSQL {
		if _, err := tx.ExecContext(ctx, watchRollback); err != nil {
			return err
		}
		if isInWatchedTransaction(conn) {
			return inbox.commitTogether(ctx, conn, tx, messages, keys)
		}
	}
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

// commitTogether runs three statements of its own, for any number of messages.
func (inbox Inbox) commitTogether(ctx context.Context, conn *sql.Conn, tx *sql.Tx, messages []*rmq.MessageView, keys [][]byte) error {
	if _, err := tx.ExecContext(ctx, forbidCommit); err != nil {
		return err
	}
	result, err := tx.ExecContext(ctx, insertAll, inbox.Group, messages[0].GetTopic(), keys)
	if err != nil {
		return err
	}
	if rows, err := result.RowsAffected(); err != nil || rows != int64(len(keys)) {
		return cmp.Or(err, errors.New("a message is a duplicate"))
	}
	for _, message := range messages {
		if err := inbox.Effect(ctx, tx, message); err != nil {
			return err
		}
		if !isInWatchedTransaction(conn) {
			return fmt.Errorf("the effect of message %s has ended the transaction", message.GetMessageId())
		}
	}
	if _, err := tx.ExecContext(ctx, "CLOSE inbox_batch"); err != nil {
		return err
	}
	return tx.Commit()
}

// isInWatchedTransaction asks pgx, by reflection so that this file needs no driver. It returns false for other drivers.
func isInWatchedTransaction(conn *sql.Conn) (is bool) {
	_ = conn.Raw(func(driverConn any) error {
		if method := reflect.ValueOf(driverConn).MethodByName("Conn"); method.IsValid() && method.Type().String() == "func() *pgx.Conn" {
			pgConn := method.Call(nil)[0].MethodByName("PgConn").Call(nil)[0].Interface()
			is = pgConn.(interface{ ParameterStatus(string) string }).ParameterStatus("default_transaction_read_only") == "on"
		}
		return nil
	})
	return is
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
