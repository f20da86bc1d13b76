"""Applies each message once: its key commits in the table `inbox`, in the transaction of its effect.

Copy this file into your project. docs/develop/outbox-any-language.md has the table, its clean-up and examples.
"""

import inspect
import logging
import time
import uuid
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, closing, contextmanager, suppress
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from rocketmq import Message, SimpleConsumer

MYSQL = "INSERT INTO inbox (consumer_group, topic, message_key) VALUES (%s, %s, %s)"
POSTGRESQL = MYSQL + " ON CONFLICT DO NOTHING"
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

    def apply_once(self, message: Message) -> None:
        key = self.key(message).encode()
        if not 0 < len(key) <= 255:  # Without strict mode, MySQL would cut a longer key.
            raise ValueError(f"a key must have 1 to 255 bytes, but has {len(key)}")
        if not self._remembers_keys:
            raise ValueError("the inbox forgets its keys: `transaction` must commit at its end")
        with self.transaction() as transaction:
            self._in_savepoint(transaction, lambda: None)  # Fails under autocommit, before a key can commit alone.
            if self._insert_key(transaction, message.topic, key):
                self._in_savepoint(transaction, lambda: self.effect(transaction, message))
            else:
                log.info("skipped a duplicate of message %s", message.message_id)

    @cached_property
    def _remembers_keys(self) -> bool:
        """Inserts a test key twice. Some context managers close without a commit, and report no error."""
        key = uuid.uuid4().bytes
        with self.transaction() as transaction:
            self._execute(transaction, "SAVEPOINT inbox_test")
            self._insert_key(transaction, "", key)
        with suppress(Exception), self.transaction() as transaction:
            self._execute(transaction, "ROLLBACK TO SAVEPOINT inbox_test")  # Fails if that transaction has ended.
        with self.transaction() as transaction:
            return not self._insert_key(transaction, "", key)  # Raises with the wrong dialect.

    def _insert_key(self, transaction: Any, topic: str, key: bytes) -> bool:
        """Returns whether the key is new. Waits for another transaction that has inserted the same key."""
        with closing(self.cursor(transaction)) as cursor:
            try:
                cursor.execute(self.dialect, (self.group, topic, key))
            except Exception as error:  # Only this error is exact on MySQL: an upsert's count depends on the driver.
                if error.args[:1] == (MYSQL_DUPLICATE_KEY,):
                    return False
                raise
            return bool(cursor.rowcount == 1)

    def _in_savepoint(self, transaction: Any, work: Callable[[], object]) -> None:
        """The release fails if the work has hidden a rollback. A commit could still report success."""
        self._execute(transaction, "SAVEPOINT inbox")
        result = work()
        if inspect.isawaitable(result) or inspect.isgenerator(result) or inspect.isasyncgen(result):
            raise TypeError("the effect has not run: it must be neither async nor a generator")
        self._execute(transaction, "RELEASE SAVEPOINT inbox")

    def _execute(self, transaction: Any, sql: str) -> None:
        with closing(self.cursor(transaction)) as cursor:
            cursor.execute(sql)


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
