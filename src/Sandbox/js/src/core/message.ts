// The messages of docs/reference/app-abi.md.
import { type Bytes, type Data, isBinary, toBuffer, toText } from './bytes';
import type { HostBody } from './host';
import { tagOf } from './idl';
import { isFirstRuntime, refuse } from './runtime';

export const BODY_BYTES_MAX = 6 << 20;

export type HeaderPairs = [string, string][];

export interface Message<Head> {
  head: Head;
  body: Bytes;
}

export interface Output {
  head: object;
  body?: Data;
}

export function parseMessage<Head>(bytes: Bytes): Message<Head> {
  const lineFeed = bytes.indexOf(10);
  const end = lineFeed < 0 ? bytes.length : lineFeed;
  return { head: JSON.parse(toText(bytes.subarray(0, end))), body: bytes.subarray(end + 1) };
}

export const toHostBody = (body: Data = ''): HostBody =>
  typeof body !== 'string' ? toBuffer(body) : isFirstRuntime ? body : body.toWellFormed();

/** An empty body stands for undefined. */
export const parseJson = <T>(body: Bytes): T => body.length > 0 ? JSON.parse(toText(body)) : undefined as T;

export const jsonOutput = (value: unknown): Output => ({ head: {}, body: JSON.stringify(value) ?? 'null' });

const REFUSED_BY_ALL_RUNTIMES = [Map, Set, ArrayBuffer, Promise];

/** What JSON would silently drop or replace, if the item is such a value. Any toJSON has already been applied. */
function lossOf(item: unknown, holder: object, key: string): string | undefined {
  switch (typeof item) {
    case 'string': case 'boolean': return undefined;
    case 'number': return Number.isFinite(item) ? undefined : `${item}`;
    case 'undefined': return Array.isArray(holder) ? 'undefined in a list' : undefined;
    case 'object':
      if (item === null) return Reflect.get(holder, key) instanceof Date ? 'invalid Date' : undefined;
      if (Array.isArray(item) || Object.getPrototypeOf(item) === Object.prototype) return undefined;
      return tagOf(item) === 'Object' ? undefined : tagOf(item);
    default: return typeof item;
  }
}

/** In the head of a host call, null stands for an absent field. */
export function toJson(value: unknown, description: string, isHead = false): string {
  const json = JSON.stringify(value, function (this: object, key, item) {
    const loss = lossOf(item, this, key);
    if (loss) {
      const message = `${description} must be JSON, which has no ${loss}${key && ` (at "${key}")`}. `
        + (isBinary(item) ? 'Encode bytes with toBase64().' : 'Convert that value first.');
      if (!isHead && REFUSED_BY_ALL_RUNTIMES.some(type => item instanceof type)) throw new TypeError(message);
      refuse(message);
    }
    return item === null && isHead ? undefined : item;
  });
  if (json === undefined) throw new TypeError(`${description} must be JSON, not ${typeof value}.`);
  return json;
}
