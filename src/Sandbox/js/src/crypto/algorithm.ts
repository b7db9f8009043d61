// What an algorithm implements, and how its parameters are read.
import type { Bytes } from '../core/bytes';
import { notSupported, toBinary, toUnsigned } from '../core/idl';
import { type Key, type KeyMaterial, keyOf } from './key';

export const HASHES = ['SHA-1', 'SHA-256', 'SHA-384', 'SHA-512'];

export function nameAmong(names: string[], identifier: unknown): string {
  const given = Object(identifier) === identifier ? (identifier as { name?: unknown }).name : `${identifier}`;
  if (given === undefined) throw new TypeError('The algorithm needs a name.');
  const upper = `${given}`.toUpperCase();
  const name = names.find(known => known.toUpperCase() === upper);
  if (name) return name;
  throw notSupported(`The algorithm "${given}" is not supported here. Use one of ${names.join(', ')}.`);
}

const MEMBERS = {
  additionalData: toBinary, context: toBinary, counter: toBinary, info: toBinary, iv: toBinary, label: toBinary,
  publicExponent: toBinary, salt: toBinary,
  iterations: toUnsigned, length: toUnsigned, modulusLength: toUnsigned, saltLength: toUnsigned,
  tagLength: (value: unknown, name: string) => toUnsigned(value, name, 255),
  hash: (value: unknown) => ({ name: nameAmong(HASHES, value) }),
  namedCurve: (value: unknown) => `${value}`,
  public: keyOf,
};

type Member = keyof typeof MEMBERS;

/** Only the members that an operation declares are present. */
export type Params = { name: string } & { [Name in Member]: ReturnType<typeof MEMBERS[Name]> };

export type Operation = 'generate' | 'import' | 'keyLength' | 'sign' | 'crypt' | 'derive';

export interface Algorithm {
  /** The operations that it supports, with their parameters. A question mark makes one optional. */
  params: { [Name in Operation]?: (Member | `${Member}?`)[] };
  usages: { [Type in KeyType]?: KeyUsage[] };
  formats: KeyFormat[];
  /** Returns a secret key, or a public and a private key. */
  generate?(params: Params): KeyMaterial[];
  importBytes(params: Params, data: Bytes, format: KeyFormat): KeyMaterial;
  importJwk?(params: Params, jwk: JsonWebKey): KeyMaterial;
  /** For spki and pkcs8. */
  exportDer?(key: Key): Bytes;
  /** A key of an algorithm without this is never extractable. */
  exportJwk?(key: Key): JsonWebKey;
  keyLength?(params: Params): number;
  sign?(params: Params, key: Key, data: Bytes): Bytes;
  verify?(params: Params, key: Key, data: Bytes, signature: Bytes): boolean;
  crypt?(direction: 'encrypt' | 'decrypt', params: Params, key: Key, data: Bytes): Bytes;
  derive?(params: Params, key: Key, bits?: number): Bytes;
}

export function readParams(name: string, members: string[], identifier: unknown): Params {
  const params: Record<string, unknown> = { name };
  for (const declared of members) {
    const member = declared.replace('?', '') as Member;
    const value = typeof identifier === 'string' ? undefined : Object(identifier)[member];
    if (value !== undefined) params[member] = MEMBERS[member](value, `The ${member} of ${name}`);
    else if (member === declared) throw new TypeError(`${name} needs the parameter ${member}.`);
  }
  return params as Params;
}

export const SIGNING: Algorithm['usages'] = { public: ['verify'], private: ['sign'] };
