import { ask } from '../core/call';
import { parseJson, toJson } from '../core/message';
import { refuse } from '../core/runtime';
import { accept, refuseOptions } from './options';

/** In Durable Objects, these permit weaker guarantees, so the stronger ones satisfy them. */
const HINTS = ['allowConcurrency', 'allowUnconfirmed', 'noCache'];

const acceptHints = (options: unknown) => refuseOptions(options, 'storage', ...HINTS);

function checked(key: unknown): string {
  if (typeof key !== 'string') throw new TypeError(`A storage key must be a string, not ${typeof key}.`);
  return key;
}

export const storage: Quil.Storage = {
  async get(key, options?: unknown) {
    acceptHints(options);
    return parseJson((await ask({ op: 'storage.get', key: checked(key) })).body);
  },

  async put(key, value, options?: unknown) {
    acceptHints(options);
    await ask({ op: 'storage.put', key: checked(key) }, toJson(value, `The value of "${key}"`));
  },

  async delete(key, options?: unknown) {
    acceptHints(options);
    return (await ask<{ deleted: boolean }>({ op: 'storage.delete', key: checked(key) })).head.deleted;
  },

  async deleteAll(options?: unknown) {
    acceptHints(options);
    await ask({ op: 'storage.deleteAll' });
  },

  async list<T>(given?: object) {
    const options = accept(given, 'list', 'prefix', 'start', 'startAfter', 'end', 'reverse', 'limit', ...HINTS);
    return new Map(parseJson<[string, T][]>((await ask({ ...options, op: 'storage.list' })).body));
  },

  async getAlarm(options?: unknown) {
    acceptHints(options);
    return (await ask<{ time?: number }>({ op: 'storage.getAlarm' })).head.time ?? null;
  },

  async setAlarm(when, options?: unknown) {
    acceptHints(options);
    if (when === null) refuse('An alarm needs a time, not null. Use deleteAlarm to remove it.');
    const time = Math.ceil(Number(when));
    if (!Number.isFinite(time)) throw new TypeError(`An alarm needs a Date or milliseconds since 1970, not ${when}.`);
    await ask({ op: 'storage.setAlarm', time });
  },

  async deleteAlarm(options?: unknown) {
    acceptHints(options);
    await ask({ op: 'storage.deleteAlarm' });
  },
};
