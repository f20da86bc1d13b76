"""Connects to the database that DATABASE_URL names, as in postgresql://USER@HOST/NAME or mysql://USER@HOST/NAME."""

import os
import sys
from typing import TypeAlias
from urllib.parse import unquote, urlsplit

import psycopg
import pymysql

Connection: TypeAlias = "psycopg.Connection | pymysql.Connection[pymysql.cursors.Cursor]"


def connect() -> Connection:
    """Both drivers start a transaction with the first statement, and end it only at commit() or rollback()."""
    text = os.environ.get("DATABASE_URL", "")
    url = urlsplit(text)
    if url.scheme in ("postgresql", "postgres"):
        return psycopg.connect(text)
    if url.scheme in ("mysql", "mariadb"):
        return pymysql.connect(
            host=url.hostname,
            port=url.port or 3306,
            user=unquote(url.username or ""),
            password=unquote(url.password or ""),
            database=url.path.removeprefix("/"),
        )
    sys.exit("set DATABASE_URL to postgresql://USER@HOST/NAME or mysql://USER@HOST/NAME")


def insert_if_absent(db: Connection, insert: str, values: tuple[object, ...]) -> bool:
    """Returns whether the row is new. If another transaction is inserting it, this waits for that transaction."""
    # MySQL's INSERT IGNORE would hide other errors too.
    clause = " ON CONFLICT DO NOTHING" if isinstance(db, psycopg.Connection) else " ON DUPLICATE KEY UPDATE id = id"
    with db.cursor() as cursor:
        cursor.execute(insert + clause, values)
        return cursor.rowcount == 1
