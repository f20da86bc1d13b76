"""Applies each message once: its key commits in the table `inbox`, in the transaction of its effect.

Copy this file into your project. docs/develop/outbox-any-language.md has the table, its clean-up and examples.
"""

import inspect
import logging
import math
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, closing, contextmanager, suppress
from dataclasses import dataclass
from typing import Any

from rocketmq import Message, SimpleConsumer
from rocketmq.grpc_protocol import AckMessageRequest, ChangeInvisibleDurationRequest, Code

# A key has the year 9999 until its effect has ended. Others see that date only if the effect has committed by itself.
MYSQL = "INSERT INTO inbox (consumer_group, topic, message_key, applied_at) VALUES (%s, %s, %s, '9999-01-01')"
POSTGRESQL = MYSQL + " ON CONFLICT DO NOTHING"
OF_KEY = " WHERE consumer_group = %s AND topic = %s AND message_key = %s"
FINISH = "UPDATE inbox SET applied_at = CURRENT_TIMESTAMP" + OF_KEY
# Turns synchronous_commit on for one transaction. If it is off, a crash of PostgreSQL can lose an acknowledged effect.
DURABLE = (
    " RETURNING CASE current_setting('synchronous_commit') WHEN 'off'"
    " THEN set_config('synchronous_commit', 'on', true) END"
)
# PostgreSQL reads this cursor at a commit, which then fails. So no effect can commit until the recipe has closed it.
FORBID_COMMIT = "DECLARE inbox_batch CURSOR WITH HOLD FOR SELECT 1 / (random() * 0)::int AS commit_in_an_effect"
# This setting does not affect the open transaction, and PostgreSQL tells the driver when a rollback has undone it.
WATCH_ROLLBACK = "SET LOCAL default_transaction_read_only = on"
INSERT_ALL = (
    "INSERT INTO inbox (consumer_group, topic, message_key, applied_at)"
    " SELECT %s, %s, unnest(%s), CURRENT_TIMESTAMP ON CONFLICT DO NOTHING" + DURABLE
)
FIND_UNFINISHED = "SELECT 1 FROM inbox" + OF_KEY + " AND applied_at > '9000-01-01'"
FIND_FINISHED = (
    "SELECT 1 FROM inbox WHERE consumer_group = %s AND topic = %s AND applied_at < '9000-01-01' AND message_key IN ({})"
)
# On PostgreSQL, this setting lasts until the transaction ends. The confirmation finds it if that has not happened.
MARK_OPEN = "SET LOCAL inbox.transaction = 'open'"
FIND_OPEN = "SELECT 1 WHERE current_setting('inbox.transaction', true) = 'open'"
MYSQL_DUPLICATE_KEY = 1062
log = logging.getLogger(__name__)


@dataclass(frozen=True)
class Inbox:
    group: str  # The consumer group.
    dialect: str  # POSTGRESQL, or MYSQL for MariaDB and MySQL.
    transaction: Callable[[], AbstractContextManager[Any]]  # Commits at its end, and rolls back on an exception.
    key: Callable[[Message], str]  # The message's id for rows of an outbox. Otherwise a business key.
    effect: Callable[[Any, Message], object]  # Gets the transaction's value. It must neither commit nor hide errors.
    cursor: Callable[[Any], Any] = lambda connection: connection.cursor()  # A DB-API cursor of the transaction.

    def consume(self, consumer: SimpleConsumer, lease_seconds: int = 30, batch_size: int = 256) -> None:
        """Runs until it is interrupted. A failed message comes again when its lease ends."""
        if getattr(consumer.ack, "__func__", None) is not SimpleConsumer.ack:
            batch_size = 1  # A batch would bypass the consumer's own `ack`.
        size = 1  # It doubles while batches succeed well within their lease.
        while True:
            try:
                messages = consumer.receive(max_message_num=size, invisible_duration=lease_seconds)
            except Exception as error:  # The SDK's errors have no common class.
                log.warning("cannot receive: %s", error)
                time.sleep(1)
                continue
            start = time.monotonic()
            is_healthy = self._consume_batch(consumer, messages, deadline=start + lease_seconds / 2)
            may_grow = is_healthy and time.monotonic() < start + lease_seconds / 4
            size = min(batch_size, max(size, 2 * len(messages))) if may_grow else 1

    def _consume_batch(self, consumer: SimpleConsumer, messages: list[Message], deadline: float) -> bool:
        """Returns whether one transaction was enough. Begins no effect after the deadline."""
        remaining = list(messages)
        failed_groups = set()
        try:
            if self._try_batch(messages, deadline):
                _acknowledge_all(consumer, messages)
                remaining.clear()
                return True
            for message in messages:
                if message.message_group in failed_groups or time.monotonic() > deadline:
                    continue  # It must neither overtake a failed message nor outlast its lease.
                try:
                    self.apply_once(message)
                    consumer.ack(message)
                except Exception:
                    log.exception("message %s has failed", message.message_id)
                    failed_groups.add(message.message_group)
                remaining.remove(message)
            return len(messages) < 2 and not failed_groups
        finally:  # Also after Ctrl-C.
            _give_back(consumer, remaining)

    def _try_batch(self, messages: list[Message], deadline: float) -> bool:
        """Returns whether one transaction has applied all messages. A retry gets its own, because it may fail again."""
        if len(messages) < 2 or any(message.delivery_attempt > 1 for message in messages):
            return False
        try:
            self._apply(messages, deadline)
        except Exception as error:
            log.info("a batch of %d messages has failed: %s", len(messages), error)
            return False
        return True

    def apply_once(self, message: Message, confirm: bool = True) -> None:
        """Returns once the key has committed. Turn `confirm` off only in a test's outer transaction."""
        self._apply([message], math.inf, confirm)

    def _apply(self, messages: list[Message], deadline: float, confirm: bool = True) -> None:
        """Applies messages of one topic in one transaction."""
        keys = [self.key(message).encode() for message in messages]
        for key in keys:
            if not 0 < len(key) <= 255:  # Without strict mode, MySQL would cut a longer key.
                raise ValueError(f"a key must have 1 to 255 bytes, but has {len(key)}")
        with self.transaction() as transaction, self._undone_on_error(transaction):
            if len(messages) > 1 and self._watch_rollback(transaction):
                self._apply_together(transaction, messages, keys, deadline)
            else:
                self._apply_in_turn(transaction, messages, keys, deadline)
            if confirm and self.dialect == POSTGRESQL:
                self._execute(transaction, MARK_OPEN)
        if confirm:
            self._confirm_commit(messages[0].topic, keys)

    def _watch_rollback(self, transaction: Any) -> bool:
        """Returns whether the driver shows the end of this transaction without a statement."""
        if self.dialect != POSTGRESQL:
            return False
        with closing(self.cursor(transaction)) as cursor:
            cursor.execute(WATCH_ROLLBACK)
            return _is_in_watched_transaction(cursor)

    def _apply_together(self, transaction: Any, messages: list[Message], keys: list[bytes], deadline: float) -> None:
        """Runs three statements of its own, for any number of messages."""
        with closing(self.cursor(transaction)) as cursor:
            cursor.execute(FORBID_COMMIT)
            cursor.execute(INSERT_ALL, (self.group, messages[0].topic, keys))
            if cursor.rowcount != len(keys):
                raise RuntimeError("a message is a duplicate")
            for message in messages:
                self._run_effect(transaction, message, deadline)
                if not _is_in_watched_transaction(cursor):
                    raise RuntimeError(f"the effect of message {message.message_id} has ended the transaction")
            cursor.execute("CLOSE inbox_batch")

    def _apply_in_turn(self, transaction: Any, messages: list[Message], keys: list[bytes], deadline: float) -> None:
        """Finishes each key before it inserts the next one, so an effect that commits spoils only its own key."""
        finish = FINISH + DURABLE if self.dialect == POSTGRESQL else FINISH
        for message, key in zip(messages, keys, strict=True):
            if self._claim_key(transaction, message.topic, key):
                self._execute(transaction, "SAVEPOINT inbox")
                self._run_effect(transaction, message, deadline)
                # This fails if the effect has hidden a rollback. A commit could still report success.
                self._execute(transaction, "RELEASE SAVEPOINT inbox")
                with closing(self.cursor(transaction)) as cursor:
                    cursor.execute(finish, (self.group, message.topic, key))
            elif len(messages) > 1:  # The transaction's snapshot may be older than the duplicate's effect.
                raise RuntimeError(f"message {message.message_id} is a duplicate")
            else:
                log.info("skipped a duplicate of message %s", message.message_id)

    def _run_effect(self, transaction: Any, message: Message, deadline: float) -> None:
        if time.monotonic() > deadline:
            raise TimeoutError("the batch has used half of its lease")
        result = self.effect(transaction, message)
        if inspect.isawaitable(result) or inspect.isgenerator(result) or inspect.isasyncgen(result):
            raise TypeError("the effect has not run: it must be neither async nor a generator")

    def _confirm_commit(self, topic: str, keys: list[bytes]) -> None:
        """Looks for the keys again. A context manager can end without a commit or an error."""
        error = RuntimeError("nothing was committed: `transaction` must commit, raise its errors, and not be nested")
        with self.transaction() as transaction:
            if self._leaves_earlier_transaction(transaction) and self._has_keys(transaction, topic, keys):
                return
            self._execute(transaction, "ROLLBACK AND CHAIN")
            raise error
        raise error  # The context manager has hidden it.

    def _has_keys(self, transaction: Any, topic: str, keys: list[bytes]) -> bool:
        if self._claim_key(transaction, topic, keys[0]):  # The second insert of a key also tests the dialect.
            return False
        if len(keys) == 1:
            return True
        with closing(self.cursor(transaction)) as cursor:
            cursor.execute(FIND_FINISHED.format(", ".join(["%s"] * len(keys))), (self.group, topic, *keys))
            return len(cursor.fetchall()) == len(keys)

    def _leaves_earlier_transaction(self, transaction: Any) -> bool:
        """Returns False if the effect's transaction is still open, and would find its own key."""
        if self.dialect != POSTGRESQL:
            self._execute(transaction, "ROLLBACK AND CHAIN")  # On MySQL, a rollback undoes neither SET nor USE.
            return True
        # On PostgreSQL, a rollback would undo a SET of the context manager, such as a tenant's search_path.
        with closing(self.cursor(transaction)) as cursor:
            cursor.execute(FIND_OPEN)
            return not cursor.fetchall()

    def _claim_key(self, transaction: Any, topic: str, key: bytes) -> bool:
        """Returns True for a new key, and False for one whose effect is complete."""
        if self._insert_key(transaction, topic, key):
            return True
        with closing(self.cursor(transaction)) as cursor:
            cursor.execute(FIND_UNFINISHED, (self.group, topic, key))
            if cursor.fetchall():
                raise RuntimeError(f"the effect of key {key!r} has committed by itself, and may be incomplete")
        return False

    def _insert_key(self, transaction: Any, topic: str, key: bytes) -> bool:
        """Returns whether the key is new. Waits for another transaction that has inserted the same key."""
        with closing(self.cursor(transaction)) as cursor:
            try:
                cursor.execute(self.dialect, (self.group, topic, key))
            except Exception as error:  # Only this error is exact on MySQL: an upsert's count depends on the driver.
                if _is_duplicate_key(error):
                    return False
                raise
            return bool(cursor.rowcount == 1)

    @contextmanager
    def _undone_on_error(self, transaction: Any) -> Iterator[None]:
        self._execute(transaction, "SAVEPOINT batch")
        self._execute(transaction, "ROLLBACK TO SAVEPOINT batch")  # Fails under autocommit, before a key commits alone.
        try:
            yield
        except BaseException:
            with suppress(Exception):  # A context manager may commit in spite of the error.
                self._execute(transaction, "ROLLBACK TO SAVEPOINT batch")
            raise

    def _execute(self, transaction: Any, sql: str) -> None:
        with closing(self.cursor(transaction)) as cursor:
            cursor.execute(sql)


def _is_in_watched_transaction(cursor: Any) -> bool:
    info = getattr(getattr(cursor, "connection", None), "info", None)  # psycopg and psycopg2 have it.
    return info is not None and info.parameter_status("default_transaction_read_only") == "on"


def _acknowledge_all(consumer: SimpleConsumer, messages: list[Message]) -> None:
    entries = [{"message_id": message.message_id, "receipt_handle": message.receipt_handle} for message in messages]
    _call(consumer, "ack_message_async", messages[0], [AckMessageRequest(entries=entries)])


def _give_back(consumer: SimpleConsumer, messages: list[Message]) -> None:
    """Before their lease ends, this refunds the messages' attempts. They come again as soon as their order allows."""
    requests = [
        ChangeInvisibleDurationRequest(
            message_id=message.message_id, receipt_handle=message.receipt_handle, invisible_duration={}, suspend=True
        )
        for message in messages
    ]
    if requests:
        _call(consumer, "change_invisible_duration_async", messages[0], requests)


def _call(consumer: SimpleConsumer, method: str, first: Message, requests: list[Any]) -> None:
    """Sends requests about one batch, for which SimpleConsumer has no method."""
    try:
        config, send = consumer.client_configuration, getattr(consumer.rpc_client, method)
        calls = []
        for request in requests:
            request.group.name, request.topic.name = consumer.consumer_group, first.topic
            request.group.resource_namespace = request.topic.resource_namespace = config.namespace
            calls.append(send(first.endpoints, request, metadata=consumer.sign(), timeout=config.request_timeout))
        for status in [call.result().status for call in calls]:
            if status.code != Code.OK:
                raise RuntimeError(status.message)
    except Exception as error:  # The messages come again when their leases end.
        log.warning("%s has failed: %s", method, error)


def _is_duplicate_key(error: BaseException | None) -> bool:
    """A driver has the code in `errno`, or as its first argument. Django has the driver's error as the cause."""
    if error is None:
        return False
    return MYSQL_DUPLICATE_KEY in (getattr(error, "errno", None), *error.args[:1]) or _is_duplicate_key(error.__cause__)


def reconnecting(connect: Callable[[], Any]) -> Callable[[], AbstractContextManager[Any]]:
    """Returns a `transaction` for one thread, on a DB-API connection without autocommit. An error replaces it."""
    idle: list[Any] = []

    @contextmanager
    def transaction() -> Iterator[Any]:
        connection = idle.pop() if idle else connect()
        try:
            yield connection
            connection.commit()
        except BaseException:
            with suppress(Exception):
                connection.close()  # The server rolls back.
            raise
        idle.append(connection)

    return transaction
