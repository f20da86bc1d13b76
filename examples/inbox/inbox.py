"""Applies each message once: its key commits in the table `inbox`, in the transaction of its effect.

Copy this file into your project. docs/develop/outbox-any-language.md has the table, its clean-up and examples.
"""

import inspect
import logging
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, closing, contextmanager, suppress
from dataclasses import dataclass
from typing import Any

from rocketmq import Message, SimpleConsumer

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
FIND_UNFINISHED = "SELECT 1 FROM inbox" + OF_KEY + " AND applied_at > '9000-01-01'"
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

    def consume(self, consumer: SimpleConsumer, lease_seconds: int = 30) -> None:
        """Runs until it is interrupted. A failed message comes again when its lease ends.

        Give the consumer one topic: with several, it waits out a long poll on each empty one in turn.
        """
        while True:
            try:  # One at a time: in a batch, a failed or slow message would use up the attempts of the others.
                messages = consumer.receive(max_message_num=1, invisible_duration=lease_seconds)
            except Exception as error:  # The SDK's errors have no common class.
                log.warning("cannot receive: %s", error)
                time.sleep(1)
                continue
            for message in messages:
                try:
                    self.apply_once(message)
                    consumer.ack(message)
                except Exception:
                    log.exception("message %s has failed", message.message_id)

    def apply_once(self, message: Message, confirm: bool = True) -> None:
        """Returns once the key has committed. Turn `confirm` off only in a test's outer transaction."""
        key = self.key(message).encode()
        if not 0 < len(key) <= 255:  # Without strict mode, MySQL would cut a longer key.
            raise ValueError(f"a key must have 1 to 255 bytes, but has {len(key)}")
        with self.transaction() as transaction:
            with self._savepoint(transaction):
                is_new = self._claim_key(transaction, message.topic, key)
                if is_new:
                    self._run_effect(transaction, message)
            if is_new:
                finish = FINISH + DURABLE if self.dialect == POSTGRESQL else FINISH
                with closing(self.cursor(transaction)) as cursor:
                    cursor.execute(finish, (self.group, message.topic, key))
            else:
                log.info("skipped a duplicate of message %s", message.message_id)
            if confirm and self.dialect == POSTGRESQL:
                self._execute(transaction, MARK_OPEN)
        if confirm:
            self._confirm_commit(message.topic, key)

    def _run_effect(self, transaction: Any, message: Message) -> None:
        result = self.effect(transaction, message)
        if inspect.isawaitable(result) or inspect.isgenerator(result) or inspect.isasyncgen(result):
            raise TypeError("the effect has not run: it must be neither async nor a generator")

    def _confirm_commit(self, topic: str, key: bytes) -> None:
        """Inserts the key again, which must find it. A context manager can end without a commit or an error."""
        error = RuntimeError("nothing was committed: `transaction` must commit, raise its errors, and not be nested")
        with self.transaction() as transaction:
            if self._leaves_earlier_transaction(transaction) and not self._claim_key(transaction, topic, key):
                return
            self._execute(transaction, "ROLLBACK AND CHAIN")
            raise error
        raise error  # The context manager has hidden it.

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
    def _savepoint(self, transaction: Any) -> Iterator[None]:
        self._execute(transaction, "SAVEPOINT inbox")
        self._execute(transaction, "ROLLBACK TO SAVEPOINT inbox")  # Fails under autocommit, before a key commits alone.
        try:
            yield
            # This fails if the effect has hidden a rollback. A commit could still report success.
            self._execute(transaction, "RELEASE SAVEPOINT inbox")
        except BaseException:
            with suppress(Exception):  # A context manager may commit in spite of the error.
                self._execute(transaction, "ROLLBACK TO SAVEPOINT inbox")
            raise

    def _execute(self, transaction: Any, sql: str) -> None:
        with closing(self.cursor(transaction)) as cursor:
            cursor.execute(sql)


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
