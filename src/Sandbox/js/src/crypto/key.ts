import type { Bytes } from '../core/bytes';

export interface KeyAlgorithm {
  name: string;
  hash?: { name: string };
  length?: number;
  namedCurve?: string;
  modulusLength?: number;
  publicExponent?: Bytes;
}

export interface KeyMaterial {
  type: KeyType;
  algorithm: KeyAlgorithm;
  /** A secret; the numbers of an RSA key; or a curve's public key, followed by any private key. */
  parts: Bytes[];
}

/** The internal slots of a CryptoKey. The app never gets a reference into them. */
export interface Key extends KeyMaterial {
  extractable: boolean;
  usages: KeyUsage[];
}

const INTERNAL = Symbol();

export let keyOf: (value: unknown, name?: string) => Key;

export class CryptoKey {
  readonly #key: Key;
  #algorithm?: KeyAlgorithm;
  #usages?: KeyUsage[];

  static {
    keyOf = (value, name = 'The key') => {
      if (typeof value === 'object' && value !== null && #key in value) return value.#key;
      throw new TypeError(`${name} must be a CryptoKey.`);
    };
  }

  constructor(token: symbol, key: Key) {
    if (token !== INTERNAL) throw new TypeError('Create a CryptoKey with importKey, generateKey or deriveKey.');
    this.#key = key;
  }

  get type() { return this.#key.type; }
  get extractable() { return this.#key.extractable; }
  get algorithm() { return this.#algorithm ??= structuredClone(this.#key.algorithm); }
  get usages() { return this.#usages ??= [...this.#key.usages]; }
}

export const toCryptoKey = (key: Key) => new CryptoKey(INTERNAL, key);
