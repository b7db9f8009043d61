import { ask } from '../core/call';
import { parseJson, toJson } from '../core/message';

function checked(key: unknown): string {
  if (typeof key !== 'string') throw new TypeError(`A storage key must be a string, not ${typeof key}.`);
  return key;
}

export const storage: Quil.Storage = {
  async get(key) {
    return parseJson((await ask({ op: 'storage.get', key: checked(key) })).body);
  },

  async put(key, value) {
    await ask({ op: 'storage.put', key: checked(key) }, toJson(value, `The value of "${key}"`));
  },

  async delete(key) {
    return (await ask<{ deleted: boolean }>({ op: 'storage.delete', key: checked(key) })).head.deleted;
  },

  async deleteAll() {
    await ask({ op: 'storage.deleteAll' });
  },

  async list<T>(options?: object) {
    return new Map(parseJson<[string, T][]>((await ask({ ...options, op: 'storage.list' })).body));
  },

  async getAlarm() {
    return (await ask<{ time?: number }>({ op: 'storage.getAlarm' })).head.time ?? null;
  },

  async setAlarm(when) {
    const time = Math.ceil(Number(when));
    if (!Number.isFinite(time)) throw new TypeError(`An alarm needs a Date or milliseconds since 1970, not ${when}.`);
    await ask({ op: 'storage.setAlarm', time });
  },

  async deleteAlarm() {
    await ask({ op: 'storage.deleteAlarm' });
  },
};
