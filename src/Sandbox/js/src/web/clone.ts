// The structured clone algorithm of HTML.
import { define } from '../core/define';
import { requireArguments, tagOf, toDictionary, toSequence } from '../core/idl';
import { CryptoKey, keyOf, toCryptoKey } from '../crypto/key';
import { Blob, File } from './blob';

type Copies = Map<object, object>;
type Fields = Record<string, unknown>;

const ERRORS = [EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError];

const cloneError = (message: string) => new DOMException(message, 'DataCloneError');

function copyBuffer(buffer: ArrayBuffer): ArrayBuffer {
  if (buffer.detached) throw cloneError('A detached ArrayBuffer cannot be cloned.');
  const copy = new ArrayBuffer(buffer.byteLength, buffer.resizable ? buffer : undefined);
  new Uint8Array(copy).set(new Uint8Array(buffer));
  return copy;
}

function copyError(error: Error): Error {
  const copy = error instanceof DOMException
    ? new DOMException(error.message, error.name)
    : new (ERRORS.find(type => type.name === error.name) ?? Error)(error.message || undefined);
  define(copy, { stack: error.stack });
  return copy;
}

/** A copy of a built-in object, still without its members; undefined for an object of the app. */
function copyBuiltIn(value: object, copies: Copies): object | undefined {
  if (value instanceof Date) return new Date(value);
  if (value instanceof Map) return new Map();
  if (value instanceof Set) return new Set();
  if (value instanceof RegExp) return new RegExp(value.source, value.flags);
  if (value instanceof ArrayBuffer) return copyBuffer(value);
  if (value instanceof SharedArrayBuffer) return value;
  if (value instanceof Error) return copyError(value);
  if (value instanceof File) return new File([value], value.name, value);
  if (value instanceof Blob) return new Blob([value], value);
  if (value instanceof CryptoKey) return toCryptoKey(keyOf(value));
  const tag = tagOf(value);
  if (['Boolean', 'Number', 'String', 'BigInt'].includes(tag)) return Object(value.valueOf());
  if (ArrayBuffer.isView(value)) {
    const length = value instanceof DataView ? value.byteLength : (value as Uint8Array).length;
    return new (Reflect.get(globalThis, tag))(clone(value.buffer, copies), value.byteOffset, length);
  }
  if (tag !== 'Object' && (tag in globalThis || value instanceof Iterator)) {
    throw cloneError(`A ${tag} cannot be cloned.`);
  }
  return undefined;
}

function copyFields(value: object, copy: object, copies: Copies): object {
  copies.set(value, copy);
  const keys = Object.keys(value);
  for (let index = 0; index < keys.length; index++) {
    const key = keys[index];
    const item = clone((value as Fields)[key], copies);
    if (key !== '__proto__') (copy as Fields)[key] = item;
    else Object.defineProperty(copy, key, { value: item, writable: true, enumerable: true, configurable: true });
  }
  return copy;
}

function clone(value: unknown, copies: Copies): unknown {
  if (typeof value !== 'object' || value === null) {
    if (typeof value !== 'function' && typeof value !== 'symbol') return value;
    throw cloneError(`A ${typeof value} cannot be cloned.`);
  }
  const known = copies.get(value);
  if (known) return known;
  if (Array.isArray(value)) return Object.assign(copyFields(value, [], copies), { length: value.length });
  const copy = Object.getPrototypeOf(value) !== Object.prototype && copyBuiltIn(value, copies);
  if (!copy) return copyFields(value, {}, copies);
  copies.set(value, copy);
  if (copy instanceof Map) {
    for (const [key, item] of Array.from(value as typeof copy)) copy.set(clone(key, copies), clone(item, copies));
  } else if (copy instanceof Set) {
    for (const item of Array.from(value as typeof copy)) copy.add(clone(item, copies));
  } else if (value instanceof Error && Object.hasOwn(value, 'cause')) {
    define(copy, { cause: clone(value.cause, copies) });
  }
  return copy;
}

export function structuredClone(value: unknown, options?: StructuredSerializeOptions): unknown {
  requireArguments(arguments.length, 1, 'structuredClone');
  const buffers = new Set<ArrayBuffer>();
  for (const item of toSequence(toDictionary(options, 'The options').transfer ?? [], 'transfer')) {
    if (!(item instanceof ArrayBuffer)) throw cloneError(`Transferring a ${tagOf(item)} is not supported.`);
    if (item.detached || buffers.has(item)) throw cloneError('An ArrayBuffer can be transferred only once.');
    buffers.add(item);
  }
  const copy = clone(value, new Map());
  for (const buffer of buffers) buffer.transfer(0);
  return copy;
}
