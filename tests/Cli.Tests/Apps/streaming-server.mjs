// The app of ProcessHttpTests. It has no dependencies, so its WebSockets take only frames of up to 125 bytes.
import { createHash } from "node:crypto";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";

const { PORT, QUIL_NODE, QUIL_VERSION } = process.env;
const listeners = new Set(), sockets = new Set(), events = [];
const announce = data => listeners.forEach(listener => listener.write(`data: ${data}\n\n`));

const routes = {
  "/version": (request, response) => request.resume().on("end", () => response.end(QUIL_VERSION)),
  "/headers": (request, response) => response.end(JSON.stringify(request.headers)),
  "/received": (request, response) => response.end(events.join("\n")),
  "/progress"(request, response) {
    listeners.add(response.on("close", () => listeners.delete(response)));
    response.writeHead(200, { "content-type": "text/event-stream" }).flushHeaders();
  },
  async "/upload"(request, response) {
    let bytes = 0;
    for await (const chunk of request) {
      if (bytes === 0) announce("began");
      bytes += chunk.length;
    }
    announce("ended");
    response.end(String(bytes));
  },
  async "/hooks"(request, response) {
    const [{ body, attempts }] = JSON.parse(await text(request)).messages;
    events.push(`${request.url} ${request.headers["x-quil-event"]} ${body} ${attempts}`);
    response.writeHead(body === "twice" && attempts === 1 ? 302 : 204).end();
  },
};

function notFound(request, response) {
  response.statusCode = 404;
  response.end();
}

function send(socket, message) {
  socket.write(Buffer.concat([Buffer.of(0x81, message.length), message]));
}

/** Echoes each message, and under /chat sends it to everybody. */
function upgrade(request, socket) {
  const key = `${request.headers["sec-websocket-key"]}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
  socket.write("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
    + `Sec-WebSocket-Accept: ${createHash("sha1").update(key).digest("base64")}\r\n\r\n`);
  const isChat = request.url === "/chat";
  if (isChat) send(socket, Buffer.from(`joined ${QUIL_NODE}`));
  sockets.add(socket.on("error", () => {}).on("end", () => socket.end()).on("close", () => sockets.delete(socket)));
  socket.on("data", frame => {
    if (frame[0] === 0x88) socket.end(Buffer.of(0x88, 0));
    if (frame[0] !== 0x81) return;
    const message = frame.subarray(6).map((byte, index) => byte ^ frame[2 + index % 4]);
    for (const recipient of isChat ? sockets : [socket]) send(recipient, message);
  });
}

createServer((request, response) => (routes[`/${request.url.split("/")[1]}`] ?? notFound)(request, response))
  .on("upgrade", upgrade).listen(PORT, "127.0.0.1");
