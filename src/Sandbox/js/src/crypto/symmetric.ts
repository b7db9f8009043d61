// AES, HMAC and the key derivation functions.
import type { Bytes } from '../core/bytes';
import type { Algorithm, Params } from './algorithm';
import { bytesOf, requireMember, toBase64Url } from './jwk';
import type { KeyAlgorithm, KeyMaterial } from './key';
import { compute, dataError, EMPTY, holds, operationError, truncate } from './primitives';

type Members = Algorithm['params']['crypt'];

function secretKeys(
  describe: (params: Params, bits: number) => KeyAlgorithm,
  keyLength: (params: Params) => number,
  jwkName: (algorithm: KeyAlgorithm) => string,
): Omit<Algorithm, 'params' | 'usages'> {
  function importBytes(params: Params, data: Bytes): KeyMaterial {
    const algorithm = describe(params, data.length * 8);
    return { type: 'secret', algorithm, parts: [truncate(data, algorithm.length!)] };
  }
  return {
    formats: ['raw', 'jwk'], importBytes, keyLength,
    generate(params) {
      if (params.length === 0) throw operationError('The length of a key must not be 0.');
      return [importBytes(params, compute('random', Math.ceil(keyLength(params) / 8)))];
    },
    importJwk(params, jwk) {
      requireMember(jwk, 'kty', 'oct');
      const key = importBytes(params, bytesOf(jwk, 'k'));
      requireMember(jwk, 'alg', jwkName(key.algorithm), undefined);
      return key;
    },
    exportJwk: ({ algorithm, parts }) => ({ kty: 'oct', k: toBase64Url(parts[0]), alg: jwkName(algorithm) }),
  };
}

function aesLength(bits: number, toError: (message: string) => Error): number {
  if (bits === 128 || bits === 192 || bits === 256) return bits;
  throw toError(`An AES key must have 128, 192 or 256 bits, not ${bits}.`);
}

const aes = (crypt: Members, argumentsOf: (params: Params) => (Bytes | number)[]): Algorithm => ({
  ...secretKeys(
    ({ name }, bits) => ({ name, length: aesLength(bits, dataError) }),
    ({ length }) => aesLength(length, operationError),
    ({ name, length }) => `A${length}${name.slice('AES-'.length)}`),
  params: { generate: ['length'], keyLength: ['length'], import: [], crypt },
  usages: { secret: ['encrypt', 'decrypt', 'wrapKey', 'unwrapKey'] },
  crypt: (direction, params, key, data) =>
    compute(`aes.${direction}`, params.name, key.parts[0], data, ...argumentsOf(params)),
});

const TAG_LENGTHS = [32, 64, 96, 104, 112, 120, 128];

function gcmArguments({ iv, additionalData, tagLength = 128 }: Params) {
  if (TAG_LENGTHS.includes(tagLength)) return [tagLength, iv, additionalData ?? EMPTY];
  throw operationError(`The tagLength must be one of ${TAG_LENGTHS.join(', ')}, not ${tagLength}.`);
}

function describeHmac({ name, hash, length }: Params, bits: number): KeyAlgorithm {
  length ??= bits;
  if (bits === 0) throw dataError('An HMAC key must not be empty.');
  if (length > bits || length <= bits - 8) throw dataError(`The length is ${length}, but the key has ${bits} bits.`);
  return { name, hash, length };
}

/** The default is the block size of the hash. */
function hmacLength({ hash, length }: Params): number {
  if (length === 0) throw new TypeError('The length of a key must not be 0.');
  return length ?? (hash.name === 'SHA-1' || hash.name === 'SHA-256' ? 512 : 1024);
}

const hmac: Algorithm = {
  ...secretKeys(describeHmac, hmacLength, ({ hash }) => hash!.name.replace('SHA-', 'HS')),
  params: { generate: ['hash', 'length?'], import: ['hash', 'length?'], keyLength: ['hash', 'length?'], sign: [] },
  usages: { secret: ['sign', 'verify'] },
  sign: (_, key, data) => compute('hmac.sign', key.algorithm.hash!.name, key.parts[0], data),
  verify: (_, key, data, signature) => holds('hmac.verify', key.algorithm.hash!.name, key.parts[0], data, signature),
};

const kdf = (derive: Members, run: (params: Params, secret: Bytes, length: number) => Bytes): Algorithm => ({
  params: { import: [], keyLength: [], derive },
  usages: { secret: ['deriveKey', 'deriveBits'] },
  formats: ['raw'],
  importBytes: ({ name }, data) => ({ type: 'secret', algorithm: { name }, parts: [data] }),
  derive(params, key, bits) {
    if (bits === undefined || bits % 8) throw operationError(`The length must be a multiple of 8, not ${bits}.`);
    return run(params, key.parts[0], bits / 8);
  },
});

export const symmetricAlgorithms: Record<string, Algorithm> = {
  HMAC: hmac,
  'AES-GCM': aes(['iv', 'additionalData?', 'tagLength?'], gcmArguments),
  'AES-CBC': aes(['iv'], ({ iv }) => [iv]),
  'AES-CTR': aes(['counter', 'length'], ({ counter, length }) => [counter, length]),
  'AES-KW': { ...aes([], () => []), usages: { secret: ['wrapKey', 'unwrapKey'] } },
  HKDF: kdf(['salt', 'info', 'hash'], ({ hash, salt, info }, secret, length) =>
    compute('hkdf', hash.name, salt, secret, info, length)),
  PBKDF2: kdf(['salt', 'iterations', 'hash'], ({ hash, salt, iterations }, secret, length) =>
    compute('pbkdf2', hash.name, secret, salt, iterations, length)),
};
