"""Charges each item of an order once, although its message can arrive again. Runs until Ctrl-C."""

import contextlib
import json
import os
import sys
import time

from database import Connection, connect, insert_if_absent
from rocketmq import ClientConfiguration, Credentials, FilterExpression, Message, SimpleConsumer


def charge_once(db: Connection, message: Message) -> bool:
    """Commits the message's id together with its effect. Returns False for a duplicate."""
    is_new = insert_if_absent(db, "INSERT INTO billing_inbox (id) VALUES (%s)", (message.message_id,))
    if is_new:
        with db.cursor() as cursor:
            cursor.execute(
                "INSERT INTO charges (order_id, item, cents) VALUES (%(order)s, %(item)s, %(cents)s)",
                json.loads(message.body),
            )
    db.commit()
    return is_new


def consume(db: Connection, consumer: SimpleConsumer) -> None:
    """Outlasts failures of the brokers. A failed charge ends the program, so that no later item overtakes it."""
    while True:
        try:
            messages = consumer.receive(max_message_num=16, invisible_duration=15)
        except Exception as error:  # The SDK's errors have no common class.
            print(f"cannot receive: {error}", file=sys.stderr)
            time.sleep(1)
            continue
        for message in messages:
            print("charged" if charge_once(db, message) else "skipped", message.body.decode(), flush=True)
            try:
                consumer.ack(message)
            except Exception as error:
                print(f"cannot acknowledge, so the message may come again: {error}", file=sys.stderr)


def main() -> None:
    credentials = Credentials(os.environ.get("TRIAD_ACCESS_KEY"), os.environ.get("TRIAD_SECRET_KEY"))
    config = ClientConfiguration(os.environ.get("GRPC_ENDPOINTS", "127.0.0.1:8081"), credentials, request_timeout=10)
    with connect() as db, contextlib.suppress(KeyboardInterrupt):
        consumer = SimpleConsumer(config, "billing", {"Orders": FilterExpression()}, await_duration=5)
        consumer.startup()
        try:
            consume(db, consumer)
        finally:
            consumer.shutdown()


if __name__ == "__main__":
    main()
