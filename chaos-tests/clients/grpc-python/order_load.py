"""Orders items with the outbox example's shop.py until the standard input closes. Four writers share five orders."""

import random
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

from database import connect
from shop import add_item

ORDERS = 5
WRITERS = 4
stopped = threading.Event()


def write() -> None:
    with connect() as db:
        while not stopped.wait(0.1):
            add_item(db, random.randrange(ORDERS), random.randrange(1, 10_000))
            if random.random() < 0.2:
                db.rollback()
            else:
                db.commit()


if __name__ == "__main__":
    # InnoDB reports a deadlock if several writers wait for a new row that is then rolled back.
    with connect() as first:
        for order in range(ORDERS):
            add_item(first, order, 1)
        first.commit()
    with ThreadPoolExecutor(WRITERS) as pool:
        writers = [pool.submit(write) for _ in range(WRITERS)]
        sys.stdin.read()
        stopped.set()
        for writer in writers:
            writer.result()
