"""Runs the recipe inbox.py as the judge directs. InboxMember.java of the system tests describes the lines."""

import os
import queue
import sys
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import AbstractContextManager, closing, contextmanager
from typing import Any

from inbox import MYSQL, POSTGRESQL, Inbox, reconnecting
from inbox_databases import IS_POSTGRES, connect, sqlalchemy_sessions, start_django
from rocketmq import ClientConfiguration, Credentials, FilterExpression, Message, SimpleConsumer

GROUP = os.environ["GROUP"]
answers: queue.SimpleQueue[str] = queue.SimpleQueue()
asking = threading.Lock()
bodies: dict[str, str] = {}  # By message id.


def read_answers() -> None:
    for line in sys.stdin:
        answers.put(line.removesuffix("\n"))
    os._exit(0)


def ask(question: str) -> str:
    with asking:
        print(question, flush=True)
        return answers.get()


def key(message: Message) -> str:
    bodies[message.message_id] = message.body.decode()
    return ask(f"received {message.body.decode()} {message.message_id}")


def statements(message: Message) -> Iterator[tuple[str, tuple[str | bytes, ...]]]:
    question = f"effect {message.body.decode()}"
    while answer := ask(question):
        if answer == "stop":
            raise KeyboardInterrupt
        question = "effect"
        sql, kind, digits = answer.split("\t")
        value = bytes.fromhex(digits)
        yield sql, () if kind == "none" else (value.decode() if kind == "text" else value,)


def effect_on_connection(connection: Any, message: Message) -> None:
    for sql, values in statements(message):
        with closing(connection.cursor()) as cursor:
            cursor.execute(sql, values)


def effect_in_session(session: Any, message: Message) -> None:
    for sql, values in statements(message):
        session.connection().exec_driver_sql(sql, values)


@contextmanager
def django_transaction() -> Iterator[Any]:
    from django import db
    from django.db.transaction import atomic

    try:
        with atomic():
            yield db.connection
    except Exception:
        if not db.connection.in_atomic_block:
            db.close_old_connections()
        raise


def tenant_transaction() -> Callable[[], AbstractContextManager[Any]]:
    """Only a SET at the start of each transaction makes the tables visible."""
    plain = reconnecting(lambda: connect("psycopg", options="-c search_path=nowhere"))

    @contextmanager
    def transaction() -> Iterator[Any]:
        with plain() as connection:
            connection.execute("SET LOCAL search_path = public")
            yield connection

    return transaction


def inbox_for(driver: str) -> Inbox:
    dialect = POSTGRESQL if IS_POSTGRES else MYSQL
    if driver == "django":
        start_django()
        return Inbox(GROUP, dialect, django_transaction, key, effect_on_connection)
    if driver == "psycopg+tenant":
        return Inbox(GROUP, dialect, tenant_transaction(), key, effect_on_connection)
    if driver.startswith("sqlalchemy+"):
        sessions = sqlalchemy_sessions(driver.removeprefix("sqlalchemy+"))
        return Inbox(
            GROUP,
            dialect,
            sessions.begin,
            key,
            effect_in_session,
            cursor=lambda session: session.connection().connection.cursor(),
        )
    return Inbox(GROUP, dialect, reconnecting(lambda: connect(driver)), key, effect_on_connection)


def judge_acknowledgements(rpc_client: Any) -> None:
    send = rpc_client.ack_message_async

    def send_allowed(endpoints: Any, request: Any, **options: Any) -> Future[Any]:
        for entry in list(request.entries):
            if ask(f"ack {bodies[entry.message_id]}") != "send":
                request.entries.remove(entry)
        call: Future[Any] = send(endpoints, request, **options)  # The broker refuses a request without entries.
        return call

    rpc_client.ack_message_async = send_allowed


class WrappedConsumer:
    def __init__(self, consumer: SimpleConsumer) -> None:
        self.consumer = consumer

    def receive(self, *, max_message_num: int, invisible_duration: int) -> Any:
        return self.consumer.receive(max_message_num, invisible_duration)

    def ack(self, message: Message) -> None:
        if ask(f"ack {message.body.decode()}") != "send":
            raise ConnectionError("the judge has dropped the acknowledgement")
        self.consumer.ack(message)


if __name__ == "__main__":
    threading.Thread(target=read_answers, daemon=True).start()
    config = ClientConfiguration(os.environ["ENDPOINTS"], Credentials(), request_timeout=30)
    consumer = SimpleConsumer(config, GROUP, {os.environ["TOPIC"]: FilterExpression()}, await_duration=5)
    consumer.startup()
    if os.environ["WRAPS_CONSUMER"] == "true":
        consumer = WrappedConsumer(consumer)
    else:
        judge_acknowledgements(consumer.rpc_client)
    inbox_for(os.environ["DRIVER"]).consume(consumer, int(os.environ["LEASE_SECONDS"]))
