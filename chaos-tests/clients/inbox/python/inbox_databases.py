"""Opens the database of DATABASE_URL with a driver or a framework, on its default settings."""

import importlib
import os
from typing import Any
from urllib.parse import urlsplit

URL = urlsplit(os.environ["DATABASE_URL"])
NAME = URL.path.removeprefix("/")
IS_POSTGRES = URL.scheme == "postgresql"


def connect(driver: str, **more: str) -> Any:
    name = {"dbname" if IS_POSTGRES else "database": NAME}
    module = importlib.import_module(driver)
    return module.connect(host=URL.hostname, port=URL.port, user=URL.username, **name, **more)


def sqlalchemy_sessions(driver: str) -> Any:
    from sqlalchemy import create_engine
    from sqlalchemy.orm import sessionmaker

    return sessionmaker(create_engine(URL._replace(scheme=f"{URL.scheme}+{driver}").geturl()))


def start_django(*apps: str) -> None:
    """Django chooses psycopg or mysqlclient."""
    import django
    from django.conf import settings

    database = {"NAME": NAME, "HOST": URL.hostname, "PORT": URL.port, "USER": URL.username}
    settings.configure(
        DATABASES={"default": {"ENGINE": f"django.db.backends.{URL.scheme}", **database}}, INSTALLED_APPS=apps
    )
    django.setup()
