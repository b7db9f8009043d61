// An ordinary Node.js server. All that it must do for the platform is to listen on $PORT.
import { createServer } from "node:http";

const port = Number(process.env.PORT ?? 3000);

const server = createServer((request, response) => {
  console.log(request.method, request.url);
  response.setHeader("content-type", "text/plain; charset=utf-8");
  response.end("Hello, world!\n");
});

server.listen(port, "127.0.0.1", () => console.log(`Listening on port ${port}`));
