// Conversions of arguments, as Web IDL defines them.
import { type Bytes, copyOf, isBinary } from './bytes';
import { isFirstRuntime, refuse } from './runtime';

export const toUsv = (value: unknown): string => isFirstRuntime ? String(value) : `${value}`.toWellFormed();

export const notSupported = (message: string) => new DOMException(message, 'NotSupportedError');

export function requireArguments(given: number, needed: number, name: string): void {
  if (given < needed) refuse(`${name} needs ${needed} argument${needed > 1 ? 's' : ''}, not ${given}.`);
}

export function toDictionary<T>(value: T | null | undefined, name: string): Partial<T> {
  if (value === undefined || value === null) return {};
  if (Object(value) !== value) refuse(`${name} must be an object, not ${typeof value}.`);
  return Object(value);
}

export function toSequence(value: unknown, name: string): unknown[] {
  if (Object(value) !== value) throw new TypeError(`${name} must be an array, not ${typeof value}.`);
  return [...value as Iterable<unknown>];
}

export function toEnum<T extends string>(value: unknown, name: string, allowed: readonly T[]): T {
  const text = `${value}` as T;
  if (!allowed.includes(text)) refuse(`${name} must be one of "${allowed.join('", "')}", not "${text}".`);
  return text;
}

export function toUnsigned(value: unknown, name: string, most = 2 ** 32 - 1): number {
  const number = Math.trunc(+(value as number));
  if (!(number >= 0 && number <= most)) refuse(`${name} must be a number from 0 to ${most}, not ${value}.`);
  return number;
}

export function toBinary(value: unknown, name: string): Bytes {
  if (isBinary(value)) return copyOf(value);
  throw new TypeError(`${name} must be an ArrayBuffer, a typed array or a DataView, not ${typeof value}.`);
}

/** Such as "Map". It is "Object" for plain objects and for instances of the app's classes. */
export const tagOf = (value: unknown): string => Object.prototype.toString.call(value).slice(8, -1);

/** A sequence of pairs, or a record. */
export function toPairs(init: object, name: string): [string, string][] {
  const pairs = Reflect.get(init, Symbol.iterator) ? [...init as Iterable<unknown>] : Object.entries(init);
  return pairs.map(item => {
    const pair = toSequence(item, name);
    if (pair.length !== 2) throw new TypeError(`${name} must be a pair of a name and a value.`);
    return [toUsv(pair[0]), toUsv(pair[1])];
  });
}
