import { ask } from '../core/call';
import { parseJson, toJson } from '../core/message';
import { refuseOptions } from './options';

/** The tag keeps a stub from passing for an empty object in JSON. */
const STUB = { [Symbol.toStringTag]: 'ActorStub' };

/** The language looks for these on any object, which must not call the actor. */
const isReserved = (name: string) => name === 'then' || name === 'toJSON' || name in Object.prototype;

export function actor(binding: string): Quil.Actors {
  async function deliver(op: string, id: string, method: string, args: unknown[]) {
    if (typeof id !== 'string') throw new TypeError(`The id of an actor must be a string, not ${typeof id}.`);
    // JSON would turn them into null, which defeats default parameters.
    while (args.length > 0 && args.at(-1) === undefined) args.pop();
    return parseJson((await ask({ op, binding, id, method }, toJson(args, 'An argument'))).body);
  }

  return {
    getByName(id, options?: unknown) {
      refuseOptions(options, 'getByName');
      return new Proxy(Object.create(STUB), {
        get: (target, method) => typeof method === 'symbol' || isReserved(method)
          ? Reflect.get(target, method)
          : (...args: unknown[]) => deliver('actor.call', id, method, args),
      });
    },

    async send(id, method, ...args) {
      await deliver('actor.send', id, method, args);
    },
  };
}
