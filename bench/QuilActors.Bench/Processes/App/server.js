// The app of every row. It uses PostgreSQL if PGHOST is set, and SQLite if DATABASE_PATH is.
const { createWriteStream } = require("node:fs");
const express = require("express");

/** @typedef {{ add(): unknown, newest(): unknown }} Notes */

const { PORT, PGHOST, DATABASE_PATH, FILE_PATH = "/data/file" } = process.env;
const note = "x".repeat(100);

async function openPostgres() {
  const pool = new (require("pg").Pool)({ max: 32, idleTimeoutMillis: 0 });
  await pool.query("CREATE TABLE IF NOT EXISTS notes (id BIGSERIAL PRIMARY KEY, body TEXT)");
  return { add: () => pool.query({ name: "add", text: "INSERT INTO notes (body) VALUES ($1)", values: [note] }) };
}

/** @param {string} path */
function openSqlite(path) {
  const db = new (require("libsql"))(path);
  db.exec(`PRAGMA busy_timeout = 5000; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;
    CREATE TABLE IF NOT EXISTS notes (id INTEGER PRIMARY KEY, body TEXT)`);
  const insert = db.prepare("INSERT INTO notes (body) VALUES (?)");
  const select = db.prepare("SELECT id, body FROM notes ORDER BY id DESC LIMIT 1");
  return { add: () => insert.run(note), newest: () => select.get() };
}

async function main() {
  // A row requests only the routes that its database supports.
  const notes = /** @type {Notes} */ (PGHOST ? await openPostgres() : DATABASE_PATH && openSqlite(DATABASE_PATH));
  express()
    .get("/", (request, response) => response.json({ hello: "world" }))
    .put("/upload", (request, response) => request.resume().on("end", () => response.end()))
    .put("/file", (request, response) => request.pipe(createWriteStream(FILE_PATH)).on("close", () => response.end()))
    .get("/notes", (request, response) => response.json(notes.newest()))
    // oxlint-disable-next-line oxc/no-async-endpoint-handlers -- Express 5 handles rejections
    .post("/notes", async (request, response) => {
      await notes.add();
      response.sendStatus(201);
    })
    .listen(Number(PORT), "127.0.0.1");
}

main();
