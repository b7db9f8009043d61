// node polling-client.mjs cookies|none HOST PORT...
// Prints how many of 30 polling clients failed, and how many instances the others reached.
import { Agent } from "node:http";
import { connect } from "node:net";
import { io } from "socket.io-client";

const [cookies, host, ...ports] = process.argv.slice(2);

async function visit(number) {
  // Each request enters at the next node, as with several addresses in DNS.
  let turn = number;
  const createConnection = () =>
    connect({ host: "127.0.0.1", port: ports[turn++ % ports.length], localAddress: `127.0.1.${number + 1}` });
  const socket = io(`http://${host}`, {
    transports: ["polling"], withCredentials: cookies === "cookies", forceNew: true, reconnection: false,
    agent: Object.assign(new Agent(), { createConnection }),
  });
  const failure = new Promise((_, reject) => socket.on("connect_error", reject).on("disconnect", reject));
  try {
    let instance;
    for (let round = 0; round < 5; round++)
      instance = await Promise.race([socket.emitWithAck("where"), failure]);
    return instance;
  } finally {
    socket.close();
  }
}

const visits = await Promise.allSettled(Array.from({ length: 30 }, (_, number) => visit(number)));
const reached = visits.filter(one => one.status === "fulfilled").map(one => one.value);
console.log(visits.length - reached.length, new Set(reached).size);
process.exit();
