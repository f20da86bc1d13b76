"""An application of RocketMQ's gRPC SDK for Python that a test remote-controls.

It takes the commands that grpc-java-5.2.2/src/main/java/sdk/Driver.java describes.
"""

import base64
import os
import sys
import threading
import traceback
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from urllib.parse import parse_qsl, urlencode

import rocketmq
from rocketmq.grpc_protocol import FilterType

Command = dict[str, str]
Answer = dict[str, object]

clients: dict[str, Any] = {}
# The last delivery of each message to a SimpleConsumer, by client and message id.
deliveries: dict[tuple[str, str], rocketmq.Message] = {}
output_lock = threading.Lock()


def say(fields: Answer) -> None:
    line = urlencode({name: value for name, value in fields.items() if value is not None})
    with output_lock:
        print(line, file=sys.__stdout__, flush=True)


def report(command: Command, message: rocketmq.Message) -> None:
    say(
        {
            "client": command["client"],
            "id": message.message_id,
            "topic": message.topic,
            "body": base64.b64encode(message.body),
            "keys": " ".join(sorted(message.keys)),
            "attempt": message.delivery_attempt,
            "tag": message.tag,
            "messageGroup": message.message_group,
            "deliverAt": message.delivery_timestamp or None,
            **{f"p.{name}": value for name, value in message.properties.items()},
        }
    )


class Callbacks(rocketmq.TransactionChecker, rocketmq.MessageListener):
    def __init__(self, command: Command) -> None:
        self.command = command

    def check(self, message: rocketmq.Message) -> rocketmq.TransactionResolution:
        report(self.command, message)
        name = self.command["check"].replace("UNKNOWN", "TRANSACTION_RESOLUTION_UNSPECIFIED")
        return rocketmq.TransactionResolution.Value(name)

    def consume(self, message: rocketmq.Message) -> rocketmq.ConsumeResult:
        report(self.command, message)
        fails = message.tag and message.tag == self.command.get("failTag")
        return rocketmq.ConsumeResult.FAILURE if fails else rocketmq.ConsumeResult.SUCCESS


def seconds(millis: str) -> int:
    return int(millis) // 1000


def connection(command: Command) -> rocketmq.ClientConfiguration:
    credentials = rocketmq.Credentials(command.get("user"), command.get("password"))
    timeout = {"request_timeout": seconds(command["timeoutMillis"])} if "timeoutMillis" in command else {}
    return rocketmq.ClientConfiguration(command["endpoints"], credentials, command.get("namespace", ""), **timeout)


def subscription(command: Command) -> dict[str, rocketmq.FilterExpression]:
    if "sql" in command:
        return {command["topic"]: rocketmq.FilterExpression(command["sql"], FilterType.SQL)}
    return {command["topic"]: rocketmq.FilterExpression(command.get("tags", "*"))}


def start(command: Command, client: Any) -> None:
    client.startup()
    clients[command["client"]] = client


def producer(command: Command) -> None:
    checker = Callbacks(command) if "check" in command else None
    start(command, rocketmq.Producer(connection(command), [command["topic"]], checker))


def simple(command: Command) -> None:
    wait = seconds(command["awaitMillis"])
    start(command, rocketmq.SimpleConsumer(connection(command), command["group"], subscription(command), wait))


def push(command: Command) -> None:
    listener = Callbacks(command)
    start(command, rocketmq.PushConsumer(connection(command), command["group"], listener, subscription(command)))


def build_message(command: Command) -> rocketmq.Message:
    message = rocketmq.Message()
    message.topic = command["topic"]
    message.body = base64.b64decode(command["body"])
    for key in command.get("keys", "").split():
        message.keys = key  # The setter adds a key.
    for name, value in command.items():
        if name == "tag":
            message.tag = value
        elif name == "messageGroup":
            message.message_group = value
        elif name == "deliverAt":
            message.delivery_timestamp = seconds(value)
        elif name == "priority":
            message.priority = int(value)
        elif name.startswith("p."):
            message.add_property(name.removeprefix("p."), value)
    return message


def send(command: Command) -> Answer:
    client = clients[command["client"]]
    end = command.get("end")
    if end:
        transaction = client.begin_transaction()
        receipt = client.send(build_message(command), transaction)
        if end != "none":
            getattr(transaction, end)()
    elif command.get("async") == "true":
        receipt = client.send_async(build_message(command)).result()
    else:
        receipt = client.send(build_message(command))
    return {"id": receipt.message_id, "handle": receipt.recall_handle}


def recall(command: Command) -> Answer:
    return {"id": clients[command["client"]].recall_message(command["topic"], command["handle"])}


def receive(command: Command) -> Answer:
    messages = clients[command["client"]].receive(int(command["max"]), seconds(command["invisibleMillis"]))
    for message in messages:
        deliveries[command["client"], message.message_id] = message
        report(command, message)
    return {"count": len(messages)}


def ack(command: Command) -> None:
    clients[command["client"]].ack(deliveries[command["client"], command["id"]])


def hide(command: Command) -> None:
    delivery = deliveries[command["client"], command["id"]]
    clients[command["client"]].change_invisible_duration(delivery, seconds(command["invisibleMillis"]))


VERBS: dict[str, Callable[[Command], Answer | None]] = {
    verb.__name__: verb for verb in (producer, simple, push, send, recall, receive, ack, hide)
}


def run(command: Command) -> None:
    try:
        answer = VERBS[command["verb"]](command) or {}
    except Exception as error:
        traceback.print_exc()
        answer = {"error": f"{type(error).__name__}: {error}"}
    say({"call": command["call"], **answer})


if __name__ == "__main__":
    # Whatever libraries print must not be taken for an answer.
    sys.stdout = sys.stderr
    pool = ThreadPoolExecutor(max_workers=64)
    for text in sys.stdin:
        pool.submit(run, dict(parse_qsl(text.strip())))
    os._exit(0)
