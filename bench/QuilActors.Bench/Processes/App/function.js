// A Lambda function that needs Node.js itself. Run directly, it serves its handler over HTTP.
const { createServer } = require("node:http");
const { json } = require("node:stream/consumers");

/** @param {{ name?: string }} event */
exports.handler = async event => ({ hello: event.name });

if (require.main === module) {
  createServer(async (request, response) => {
    const event = /** @type {{ name?: string }} */ (await json(request));
    response.end(JSON.stringify(await exports.handler(event)));
  }).listen(Number(process.env.PORT), "127.0.0.1");
}
