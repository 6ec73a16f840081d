"""A chat on LISTEN and NOTIFY of Postgres. A listener checks its connection with a query every 5 s."""
import os
import sys

import tutti

sys.path.insert(0, f"installed/{os.environ['VERSION']}")
import psycopg
from psycopg import sql


def connect(_login=None):
    return psycopg.connect("host=db user=postgres connect_timeout=4 tcp_user_timeout=4000", autocommit=True)


def send(db, message):
    db.execute("SELECT pg_notify(%s, %s)", [message.room, message.text])


def receive(_db, subscription):
    with connect() as db:
        db.execute(sql.SQL("LISTEN {}").format(sql.Identifier(subscription.room)))
        subscription.subscribed()
        while not subscription.closed.is_set():
            for notification in db.notifies(timeout=5):
                subscription.deliver(notification.payload)
            db.execute("SELECT 1")


tutti.run_client(connect=connect, send=send, receive=receive)
