// The Quil types are declared in quil.d.ts, which comes with the sample "ts".

// Each method call is a transaction. State lives in storage; fields of `this` last for one call only.
export class Counter {
  /** @param {Quil.ActorContext} ctx */
  constructor(ctx) {
    this.storage = ctx.storage;
  }

  /** @returns {Promise<number>} */
  async read() {
    return await this.storage.get('count') ?? 0;
  }

  /** @param {number} amount */
  async add(amount) {
    const count = await this.read() + amount;
    await this.storage.put('count', count);
    return count;
  }
}

// POST /apples adds one to the counter "apples", and GET /apples reads it.
/** @type {Quil.App<{ COUNTERS: Quil.Actors<Counter> }>} */
export default {
  async fetch(request, env) {
    const name = new URL(request.url).pathname.slice(1) || 'default';
    const counter = env.COUNTERS.getByName(name);
    const count = request.method === 'POST' ? await counter.add(1) : await counter.read();
    return Response.json({ name, count });
  },
};
