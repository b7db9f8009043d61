// node grpc-client.mjs calls|pause|hold HOST PORT [CA_FILE]
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { promisify } from "node:util";
import grpc from "@grpc/grpc-js";
import { service } from "./service.mjs";

const [mode, host, port, authority] = process.argv.slice(2);
const client = new (grpc.makeGenericClientConstructor(service))(`127.0.0.1:${port}`,
  authority ? grpc.credentials.createSsl(readFileSync(authority)) : grpc.credentials.createInsecure(),
  { "grpc.default_authority": host, "grpc.ssl_target_name_override": host, "grpc.enable_http_proxy": 0 });
const ask = (name, ...values) => promisify(client[name].bind(client))(...values);

async function converse(stream, message) {
  stream.write(message);
  assert.equal((await once(stream, "data"))[0].message, message);
}

async function finish(stream) {
  stream.end();
  assert.equal((await once(stream, "status"))[0].code, grpc.status.OK);
}

const modes = {
  async calls() {
    const metadata = new grpc.Metadata();
    metadata.set("mark-bin", Buffer.from([0, 255]));
    const [{ metadata: trailers }] = await once(client.count({}, metadata, () => {}), "status");
    assert.deepEqual(trailers.get("mark-bin"), metadata.get("mark-bin"));
    const counts = await Promise.all(Array.from({ length: 150 }, () => ask("count", {})));
    assert.equal(new Set(counts.map(one => one.id)).size, counts.length);
    await assert.rejects(ask("refuse", {}), { code: grpc.status.FAILED_PRECONDITION, details: "not today, café" });
    assert.deepEqual((await client.list(200).toArray()).map(one => parseInt(one)), [...Array(200).keys()]);

    const sum = Promise.withResolvers();
    const parts = client.sum((error, value) => error ? sum.reject(error) : sum.resolve(value));
    [1, 2, 3].forEach(part => parts.write(part));
    parts.end();
    assert.equal(await sum.promise, 6);

    const stream = client.echo();
    for (const message of ["a", "b".repeat(1 << 20), "c"])
      await converse(stream, message);
    await finish(stream);
    console.log(counts[0].node);
  },

  // Neither side sends anything for longer than an upload may pause, or a response may take to begin.
  async pause() {
    const stream = client.echo();
    await setTimeout(65_000);
    await converse(stream, "a");
    await finish(stream);
  },

  // Prints the status with which an open stream ends.
  async hold() {
    const stream = client.echo();
    await converse(stream, "a");
    console.log("open");
    console.log(grpc.status[(await once(stream, "error"))[0].code]);
  },
};

await modes[mode]();
client.close();
