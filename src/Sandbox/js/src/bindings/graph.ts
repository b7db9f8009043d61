import { toData, toText } from '../core/bytes';
import { ask } from '../core/call';
import { tagOf } from '../core/idl';
import { refuse } from '../core/runtime';
import { accept, refuseOptions } from './options';

const typed = (value: unknown, type: string): Quil.Term =>
  ({ type: 'literal', value: String(value), datatype: `http://www.w3.org/2001/XMLSchema#${type}` });

function toTerm(name: string, value: Quil.Values[string]): Quil.Term {
  if (typeof value === 'string') return { type: 'literal', value };
  if (typeof value === 'boolean') return typed(value, 'boolean');
  if (typeof value === 'bigint' || Number.isSafeInteger(value)) return typed(value, 'integer');
  if (typeof value === 'number') return typed(String(value).replace('Infinity', 'INF'), 'double');
  if (value instanceof Date) return typed(value.toISOString(), 'dateTime');
  if (value instanceof URL) return { type: 'uri', value: value.href };
  if (typeof value?.value === 'string') {
    return accept(value, `the term of ?${name}`, 'type', 'value', 'datatype', 'xml:lang') as Quil.Term;
  }
  throw new TypeError(`The value of ?${name} must be a string, number, boolean, Date, URL or RDF term.`);
}

function run(op: string, binding: string, sparql: string, values: Quil.Values = {}, options?: unknown) {
  refuseOptions(options, op);
  if (tagOf(values) !== 'Object') refuse(`The values must be a plain object, not a ${tagOf(values)}.`);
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
  const call = async (op: string, key: string, options: unknown, fields = {}) => {
    refuseOptions(options, 'a key-value store');
    return (await ask<{ value?: string; done: boolean }>({ op, binding, store, key, ...fields })).head;
  };
  return {
    get: async (key, options?: unknown) => (await call('graph.get', key, options)).value ?? null,
    async put(key, value, options?: unknown) {
      await call('graph.set', key, options, { value: requireString('value', value) });
    },
    delete: async (key, options?: unknown) => (await call('graph.set', key, options)).done,
    async compareAndSet(key, expected, value, options?: unknown) {
      const fields = { expected: orNull('expected value', expected), value: orNull('value', value) };
      return (await call('graph.compareAndSet', key, options, fields)).done;
    },
  };
}

export const graph = (binding: string): Quil.Graph => ({
  async query(sparql, values, options?: unknown) {
    const text = toText((await run('graph.query', binding, sparql, values, options)).body);
    return text.startsWith('{') ? JSON.parse(text) : text;
  },

  async update(sparql, values, options?: unknown) {
    await run('graph.update', binding, sparql, values, options);
  },

  keyValues: store => keyValues(binding, store),
});
