// A Lambda function that needs Node.js itself. Run directly, it serves its handler over HTTP.
const { createServer } = require("node:http");
const { json } = require("node:stream/consumers");

exports.handler = async event => ({ hello: event.name });

if (require.main === module) {
  createServer(async (request, response) => response.end(JSON.stringify(await exports.handler(await json(request)))))
    .listen(process.env.PORT, "127.0.0.1");
}
