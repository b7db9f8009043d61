import type { Bytes } from '../core/bytes';
import { notSupported } from '../core/idl';
import { type Algorithm, type Params, SIGNING } from './algorithm';
import * as der from './der';
import { bytesOf, requireMember, toBase64Url } from './jwk';
import type { Key, KeyAlgorithm, KeyMaterial } from './key';
import { compute, dataError, EMPTY, holds, requireRandomness, validate } from './primitives';

const RSA_ENCRYPTION = '06092a864886f70d010101', NULL = '0500';
const NUMBERS = ['n', 'e', 'd', 'p', 'q', 'dp', 'dq', 'qi'] as const;
const BITS_MIN = 512, BITS_MAX = 8192;

function withoutLeadingZeros(bytes: Bytes): Bytes {
  const start = bytes.findIndex(byte => byte > 0);
  return start < 0 ? EMPTY : bytes.slice(start);
}

function toKey({ name, hash }: Params, numbers: Bytes[]): KeyMaterial {
  const parts = numbers.map(withoutLeadingZeros);
  if (parts.includes(EMPTY)) throw dataError('A number of the RSA key is zero.');
  const [modulus, publicExponent, secret] = parts;
  const modulusLength = modulus.length * 8 + 24 - Math.clz32(modulus[0]);
  if (modulusLength < BITS_MIN || modulusLength > BITS_MAX) {
    throw notSupported(`An RSA key of ${modulusLength} bits is not supported. Use ${BITS_MIN} to ${BITS_MAX}.`);
  }
  if (secret) validate('rsa.check', ...parts);
  return { type: secret ? 'private' : 'public', algorithm: { name, modulusLength, publicExponent, hash }, parts };
}

const decodePrivate = (pkcs1: Bytes) =>
  der.decodeSequence(pkcs1, der.INTEGER, ...NUMBERS.map(() => der.INTEGER)).slice(1);

function jwkName({ name, hash }: KeyAlgorithm): string {
  const bits = hash!.name.slice('SHA-'.length);
  if (name === 'RSA-OAEP') return bits === '1' ? name : `${name}-${bits}`;
  return (name === 'RSA-PSS' ? 'PS' : 'RS') + bits;
}

const rsa = (operations: Algorithm['params'], usages: Algorithm['usages']): Algorithm => ({
  params: { generate: ['modulusLength', 'publicExponent', 'hash'], import: ['hash'], ...operations },
  usages,
  formats: ['spki', 'pkcs8', 'jwk'],

  generate(params) {
    const exponent = withoutLeadingZeros(params.publicExponent);
    const numbers = decodePrivate(compute('rsa.generate', params.modulusLength, exponent));
    return [toKey(params, numbers.slice(0, 2)), toKey(params, numbers)];
  },

  importBytes(params, data, format) {
    // Runtime 1 exported plain PKCS #1 under these formats, and apps may have stored that.
    const isPlain = der.split(der.decode(der.SEQUENCE, data))[1]?.tag === der.INTEGER;
    const key = isPlain ? data : der.decodeKeyInfo(format, data, 'RSA', RSA_ENCRYPTION + NULL, RSA_ENCRYPTION);
    return toKey(params, format === 'spki' ? der.decodeSequence(key, der.INTEGER, der.INTEGER) : decodePrivate(key));
  },

  importJwk(params, jwk) {
    requireMember(jwk, 'kty', 'RSA');
    requireMember(jwk, 'alg', jwkName(params), undefined);
    if (jwk.oth) throw notSupported('An RSA key with more than two primes is not supported.');
    return toKey(params, (jwk.d === undefined ? NUMBERS.slice(0, 2) : NUMBERS).map(name => bytesOf(jwk, name)));
  },

  exportDer: ({ type, parts }) => der.encodeKeyInfo(type, RSA_ENCRYPTION + NULL,
    der.encode(der.SEQUENCE, type === 'private' ? der.VERSION_0 : EMPTY, ...parts.map(der.encodeUnsigned))),

  exportJwk: ({ algorithm, parts }) => ({
    kty: 'RSA',
    ...Object.fromEntries(parts.map((number, index) => [NUMBERS[index], toBase64Url(number)])),
    alg: jwkName(algorithm),
  }),
});

const scheme = ({ name, saltLength }: Params, key: Key) =>
  [name, key.algorithm.hash!.name, saltLength ?? 0, ...key.parts];

const signatures = (sign: Algorithm['params']['sign']): Algorithm => ({
  ...rsa({ sign }, SIGNING),
  sign(params, key, data) {
    if (params.saltLength) requireRandomness('sign');
    return compute('rsa.sign', ...scheme(params, key), data);
  },
  verify: (params, key, data, signature) => holds('rsa.verify', ...scheme(params, key), data, signature),
});

export const rsaAlgorithms: Record<string, Algorithm> = {
  'RSASSA-PKCS1-v1_5': signatures([]),
  'RSA-PSS': signatures(['saltLength']),
  'RSA-OAEP': {
    ...rsa({ crypt: ['label?'] }, { public: ['encrypt', 'wrapKey'], private: ['decrypt', 'unwrapKey'] }),
    crypt(direction, { label }, key, data) {
      if (direction === 'encrypt') requireRandomness('encrypt');
      return compute(`rsa.${direction}`, key.algorithm.hash!.name, label ?? EMPTY, ...key.parts, data);
    },
  },
};
