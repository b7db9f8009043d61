import { DatabaseSync } from "node:sqlite";
import grpc from "@grpc/grpc-js";
import { service } from "./service.mjs";

const database = new DatabaseSync(process.env.DATABASE_PATH ?? ":memory:");
database.exec("CREATE TABLE IF NOT EXISTS calls (id INTEGER PRIMARY KEY)");
const record = () => database.prepare("INSERT INTO calls DEFAULT VALUES").run().lastInsertRowid;

const server = new grpc.Server();
server.addService(service, {
  count: (call, reply) => reply(null, { id: record(), node: process.env.QUIL_NODE }, call.metadata),
  refuse: (_, reply) => reply({ code: grpc.status.FAILED_PRECONDITION, details: "not today, café" }),
  list(call) {
    for (let index = 0; index < call.request; index++)
      call.write(`${index} `.padEnd(20_000));
    call.end();
  },
  sum(call, reply) {
    let sum = 0;
    call.on("data", part => sum += part).on("end", () => reply(null, sum));
  },
  echo: call => call.on("data", message => call.write({ message, id: record() })).on("end", () => call.end()),
});
if (process.env.DATABASE_PATH) {
  const [path, serving] = ["/grpc.health.v1.Health/Check", Buffer.from([8, 1])];
  server.register(path, (_, reply) => reply(null, serving), Buffer.from, Buffer.from, "unary");
}
server.bindAsync(`127.0.0.1:${process.env.PORT}`, grpc.ServerCredentials.createInsecure(), () => {});
