import { createServer } from "node:http";
import { Server } from "socket.io";

const instance = crypto.randomUUID();
const http = createServer((_, response) => response.setHeader("content-type", "text/html").end("<p>hi".repeat(50_000)));
new Server(http).on("connection", socket => socket.on("where", reply => reply(instance)));
http.listen(process.env.PORT);
