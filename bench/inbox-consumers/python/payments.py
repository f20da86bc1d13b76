"""Applies payments once, with the recipe or with Kafka's client. InboxPass.java describes the variables."""

import os
import struct
from typing import Any

import psycopg

GROUP = os.environ["GROUP"]
TOPICS = os.environ["TOPICS"].split(",")
PAY = "UPDATE accounts SET payments = payments + 1, faults = faults + (payments + 1 <> %s)::int WHERE id = %s"
MARK = (
    "INSERT INTO inbox (consumer_group, topic, message_key) SELECT %s, %s, unnest(%s)"
    " ON CONFLICT DO NOTHING RETURNING message_key"
)
KAFKA_BATCH = 500  # The default of Java's consumer. This client has none.


def connect() -> Any:
    return psycopg.connect(os.environ["DATABASE_URL"])


def pay(connection: Any, body: bytes) -> None:
    account, number = struct.unpack_from(">ii", body)
    connection.execute(PAY, (number, account))


def consume_with_recipe() -> None:
    from inbox import POSTGRESQL, Inbox, reconnecting
    from rocketmq import ClientConfiguration, Credentials, FilterExpression, SimpleConsumer

    config = ClientConfiguration(os.environ["SERVERS"], Credentials(), request_timeout=30)
    consumer = SimpleConsumer(config, GROUP, {topic: FilterExpression() for topic in TOPICS})
    consumer.startup()
    Inbox(
        GROUP,
        POSTGRESQL,
        reconnecting(connect),
        key=lambda message: message.message_id,
        effect=lambda connection, message: pay(connection, message.body),
    ).consume(consumer)


def consume_from_kafka() -> None:
    from confluent_kafka import Consumer

    consumer = Consumer(
        {
            "bootstrap.servers": os.environ["SERVERS"].replace(";", ","),
            "group.id": GROUP,
            "auto.offset.reset": "earliest",
            "enable.auto.commit": False,
        }
    )
    consumer.subscribe(TOPICS)
    connection = connect()
    while True:
        messages: list[Any] = consumer.consume(KAFKA_BATCH, timeout=0.1)
        bodies = {f"{each.partition()}:{each.offset()}".encode(): each.value() for each in messages if not each.error()}
        if not bodies:
            continue
        new_keys = {key for (key,) in connection.execute(MARK, (GROUP, TOPICS[0], list(bodies)))}
        for key, body in bodies.items():
            if key in new_keys:
                pay(connection, body)
        connection.commit()
        consumer.commit(asynchronous=True)


if __name__ == "__main__":
    if os.environ["SYSTEM"] == "kafka":
        consume_from_kafka()
    else:
        consume_with_recipe()
