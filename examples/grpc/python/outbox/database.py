"""Connects to the database that DATABASE_URL names, as in postgresql://USER@HOST/NAME or mysql://USER@HOST/NAME."""

import os
import sys
from urllib.parse import unquote, urlsplit

import psycopg
import pymysql

type Connection = psycopg.Connection | pymysql.Connection[pymysql.cursors.Cursor]

TEXT = os.environ.get("DATABASE_URL", "")
URL = urlsplit(TEXT)
IS_POSTGRES = URL.scheme in ("postgresql", "postgres")


def connect() -> Connection:
    """Both drivers start a transaction with the first statement, and end it only at commit() or rollback()."""
    if IS_POSTGRES:
        return psycopg.connect(TEXT)
    if URL.scheme not in ("mysql", "mariadb"):
        sys.exit("set DATABASE_URL to postgresql://USER@HOST/NAME or mysql://USER@HOST/NAME")
    return pymysql.connect(
        host=URL.hostname,
        port=URL.port or 3306,
        user=unquote(URL.username or ""),
        password=unquote(URL.password or ""),
        database=URL.path.removeprefix("/"),
    )
