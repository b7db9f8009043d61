// The messages of docs/reference/app-abi.md.
import { type Bytes, type Data, toBuffer, toText } from './bytes';
import type { HostBody } from './host';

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

export const toHostBody = (body: Data = ''): HostBody => typeof body === 'string' ? body : toBuffer(body);

/** An empty body stands for undefined. */
export const parseJson = <T>(body: Bytes): T => body.length > 0 ? JSON.parse(toText(body)) : undefined as T;

export const jsonOutput = (value: unknown): Output => ({ head: {}, body: JSON.stringify(value) ?? 'null' });

export function toJson(value: unknown, description: string): string {
  const json = JSON.stringify(value, (_, item) => {
    // These would silently become {}.
    if (item instanceof Map || item instanceof Set || item instanceof ArrayBuffer || item instanceof Promise) {
      throw new TypeError(`${description} must be JSON, which has no ${item.constructor.name}.`);
    }
    return item;
  });
  if (json === undefined) throw new TypeError(`${description} must be JSON, not ${typeof value}.`);
  return json;
}
