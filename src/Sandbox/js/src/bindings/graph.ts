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

export const graph = (binding: string): Quil.Graph => ({
  async query(sparql, values) {
    const text = toText((await run('graph.query', binding, sparql, values)).body);
    return text.startsWith('{') ? JSON.parse(text) : text;
  },

  async update(sparql, values) {
    await run('graph.update', binding, sparql, values);
  },
});
