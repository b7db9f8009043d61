import { toData, toText } from '../core/bytes';
import { ask } from '../core/call';

const typed = (value: unknown, type: string): Quil.Term =>
  ({ type: 'literal', value: String(value), datatype: `http://www.w3.org/2001/XMLSchema#${type}` });

function toTerm(name: string, value: Quil.Values[string]): Quil.Term {
  if (typeof value === 'string') return { type: 'literal', value };
  if (typeof value === 'boolean') return typed(value, 'boolean');
  if (typeof value === 'bigint' || Number.isSafeInteger(value)) return typed(value, 'integer');
  if (typeof value === 'number') return typed(String(value).replace('Infinity', 'INF'), 'double');
  if (value instanceof Date) return typed(value.toISOString(), 'dateTime');
  if (value instanceof URL) return { type: 'uri', value: value.href };
  if (typeof value?.value === 'string') return value;
  throw new TypeError(`The value of ?${name} must be a string, number, boolean, Date, URL or RDF term.`);
}

function run(op: string, binding: string, sparql: string, values: Quil.Values = {}) {
  const terms = Object.entries(values).map(([name, value]) => [name, toTerm(name, value)]);
  return ask({ op, binding, values: Object.fromEntries(terms) }, toData(sparql, 'SPARQL'));
}

// A missing field means a missing key, so an undefined value must not reach the node.
function requireString(name: string, value: unknown): string {
  if (typeof value !== 'string') throw new TypeError(`The ${name} must be a string.`);
  return value;
}

const orNull = (name: string, value: unknown) => (value === null ? null : requireString(name, value));

function keyValues(binding: string, store?: string): Quil.KeyValues {
  const call = async (op: string, key: string, fields = {}) =>
    (await ask<{ value?: string; done: boolean }>({ op, binding, store, key, ...fields })).head;
  return {
    get: async key => (await call('graph.get', key)).value ?? null,
    async put(key, value) {
      await call('graph.set', key, { value: requireString('value', value) });
    },
    delete: async key => (await call('graph.set', key)).done,
    async compareAndSet(key, expected, value) {
      const fields = { expected: orNull('expected value', expected), value: orNull('value', value) };
      return (await call('graph.compareAndSet', key, fields)).done;
    },
  };
}

export const graph = (binding: string): Quil.Graph => ({
  async query(sparql, values) {
    const text = toText((await run('graph.query', binding, sparql, values)).body);
    return text.startsWith('{') ? JSON.parse(text) : text;
  },

  async update(sparql, values) {
    await run('graph.update', binding, sparql, values);
  },

  keyValues: store => keyValues(binding, store),
});
