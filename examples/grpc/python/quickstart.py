"""Sends three messages with RocketMQ's gRPC SDK and receives them. Nothing here is specific to TriadMQ."""

import os

from rocketmq import ClientConfiguration, Credentials, FilterExpression, Message, Producer, SimpleConsumer

TOPIC = "ExampleParcels"


def send(config: ClientConfiguration, parcels: list[str]) -> set[str]:
    producer = Producer(config, [TOPIC])
    producer.startup()
    ids = set()
    try:
        for parcel in parcels:
            message = Message()
            message.topic = TOPIC
            message.tag = "shipped"
            message.keys = parcel
            message.body = parcel.encode()
            receipt = producer.send(message)
            print(f"sent {parcel}, id {receipt.message_id}")
            ids.add(receipt.message_id)
    finally:
        producer.shutdown()
    return ids


def receive(config: ClientConfiguration, missing_ids: set[str]) -> None:
    consumer = SimpleConsumer(config, "example-python-tracking", {TOPIC: FilterExpression("shipped")})
    consumer.startup()
    try:
        while missing_ids:
            for message in consumer.receive(max_message_num=16, invisible_duration=15):
                print(f"received {message.body.decode()}, id {message.message_id}")
                consumer.ack(message)
                missing_ids.discard(message.message_id)
    finally:
        consumer.shutdown()


if __name__ == "__main__":
    configuration = ClientConfiguration(os.environ.get("GRPC_ENDPOINTS", "127.0.0.1:8081"), Credentials())
    receive(configuration, send(configuration, ["parcel-1", "parcel-2", "parcel-3"]))
