/** @import { Env, Handler, Upload } from './types.d.ts' */
import { addToCatalog, search } from './catalog.js';
import { download, upload } from './media.js';

export { Likes } from './likes.js';

/** @type {Handler} */
async function likes(request, env, id, visitor) {
  const actor = env.LIKES.getByName(id);
  if (request.method === 'GET') return Response.json(await actor.read(visitor));
  if (!await env.MEDIA.head(id)) return new Response('There is no such item.', { status: 404 });
  return Response.json(await actor.set(visitor, request.method === 'PUT'));
}

/** @type {[RegExp, Handler][]} */
const routes = [
  [/^GET \/api\/items$/, search],
  [/^POST \/api\/items$/, upload],
  [/^(?:GET|PUT|DELETE) \/api\/items\/([0-9a-f]{64})\/likes\/(\w{1,32})$/, likes],
  [/^(?:GET|HEAD) \/media\/([0-9a-f]{64})$/, download],
];

/** @type {Quil.App<Env, Upload>} */
export default {
  async fetch(request, env) {
    const line = `${request.method} ${new URL(request.url).pathname}`;
    try {
      for (const [pattern, handle] of routes) {
        const match = pattern.exec(line);
        if (match) return await handle(request, env, ...match.slice(1));
      }
      return new Response('There is no such route.', { status: 404 });
    } catch (error) {
      const { retryable } = /** @type {Quil.ServiceError} */ (error);
      if (!retryable) throw error;
      console.warn(error);
      return new Response('The network is busy. Try again.', { status: 503 });
    }
  },

  async queue(batch, env) {
    for (const message of batch.messages) {
      const object = await env.MEDIA.head(message.body.id);
      if (object) await addToCatalog(env, object);
      message.ack();
    }
  },
};
