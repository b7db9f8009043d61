"""Runs once per deploy. If it fails, the previous version keeps serving the unchanged data."""
from database import connect

MIGRATIONS = [
    "CREATE TABLE entries (id INTEGER PRIMARY KEY, text TEXT NOT NULL)",
]

with connect() as db:
    (applied,) = db.execute("PRAGMA user_version").fetchone()
    for number, statement in enumerate(MIGRATIONS[applied:], start=applied + 1):
        db.executescript(f"BEGIN; {statement}; PRAGMA user_version = {number}; COMMIT")
        print(f"Applied migration {number}")
