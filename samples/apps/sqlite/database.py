import os
import sqlite3
from contextlib import closing


def connect() -> "closing[sqlite3.Connection]":
    """Opens an ordinary SQLite file. Each statement commits by itself."""
    return closing(sqlite3.connect(os.environ.get("DATABASE_PATH", "guestbook.db"), isolation_level=None))
