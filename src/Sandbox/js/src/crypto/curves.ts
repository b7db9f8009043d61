// ECDSA and ECDH on the NIST curves, and the curves of RFC 8410.
import { type Bytes, concat } from '../core/bytes';
import { notSupported } from '../core/idl';
import { type Algorithm, type Params, SIGNING } from './algorithm';
import * as der from './der';
import { bytesOf, requireMember, toBase64Url } from './jwk';
import type { Key, KeyMaterial } from './key';
import { accessError, compute, dataError, EMPTY, holds, truncate, validate } from './primitives';

const EC_PUBLIC_KEY = '06072a8648ce3d0201', PUBLIC_KEY_TAG = 0xa1, UNCOMPRESSED = 4;
const FORMATS: KeyFormat[] = ['raw', 'spki', 'pkcs8', 'jwk'];
const AGREEING: Algorithm['usages'] = { public: [], private: ['deriveKey', 'deriveBits'] };

const NIST_CURVES = new Map([
  ['P-256', { size: 32, oid: '06082a8648ce3d030107', jwkName: 'ES256' }],
  ['P-384', { size: 48, oid: '06052b81040022', jwkName: 'ES384' }],
  ['P-521', { size: 66, oid: '06052b81040023', jwkName: 'ES512' }],
]);

function curveOf({ namedCurve }: { namedCurve?: string }) {
  const curve = NIST_CURVES.get(namedCurve!);
  if (!curve) throw notSupported(`The curve "${namedCurve}" is not supported. Use P-256, P-384 or P-521.`);
  return curve;
}

function sized(bytes: Bytes, size: number): Bytes {
  if (bytes.length !== size) throw dataError(`A value of this key must have ${size} bytes, not ${bytes.length}.`);
  return bytes;
}

const publicKey = (algorithm: Params, point: Bytes): KeyMaterial => ({ type: 'public', algorithm, parts: [point] });

function privateKey(algorithm: Params, secret: Bytes, statedPoint?: Bytes): KeyMaterial {
  const { name, namedCurve } = algorithm;
  const point = validate(namedCurve ? 'ec.public' : 'okp.public', namedCurve ?? name, secret);
  if (statedPoint && statedPoint.toHex() !== point.toHex()) {
    throw dataError('The public key does not belong to the private key.');
  }
  return { type: 'private', algorithm, parts: [point, secret] };
}

function pairOf(algorithm: Params, secret: Bytes): KeyMaterial[] {
  const key = privateKey(algorithm, secret);
  return [publicKey(algorithm, key.parts[0]), key];
}

const fromJwk = (algorithm: Params, jwk: JsonWebKey, point: Bytes, size: number) =>
  jwk.d === undefined ? publicKey(algorithm, point) : privateKey(algorithm, sized(bytesOf(jwk, 'd'), size), point);

function derive({ public: other }: Params, key: Key, bits?: number): Bytes {
  const { name, namedCurve } = key.algorithm;
  if (other.type !== 'public' || other.algorithm.name !== name || other.algorithm.namedCurve !== namedCurve) {
    throw accessError(`The parameter "public" must be a public ${name} key on the same curve.`);
  }
  const secret = compute(namedCurve ? 'ec.agree' : 'okp.agree', namedCurve ?? name, key.parts[1], other.parts[0]);
  return bits === undefined ? secret : truncate(secret, bits);
}

const toPoint = (params: Params, encoded: Bytes) => validate('ec.point', params.namedCurve, encoded);

/** An ECPrivateKey of RFC 5915. Some encoders omit the leading zeros of its scalar. */
function decodePrivate(params: Params, bytes: Bytes, size: number): KeyMaterial {
  const [, secret] = der.decodeSequence(bytes, der.INTEGER, der.OCTET_STRING);
  const stated = der.split(der.decode(der.SEQUENCE, bytes)).find(({ tag }) => tag === PUBLIC_KEY_TAG);
  return privateKey(params, concat([new Uint8Array(Math.max(0, size - secret.length)), secret]),
    stated && toPoint(params, der.decode(der.BIT_STRING, stated.content).subarray(1)));
}

const nist = (operations: Algorithm['params'], usages: Algorithm['usages']): Algorithm => ({
  params: { generate: ['namedCurve'], import: ['namedCurve'], ...operations },
  usages,
  formats: FORMATS,

  generate(params) {
    curveOf(params);
    return pairOf(params, compute('ec.generate', params.namedCurve));
  },

  importBytes(params, data, format) {
    const { size, oid } = curveOf(params);
    // Runtime 1 exported a plain point as spki and a plain scalar as pkcs8, and apps may have stored those.
    if (format === 'pkcs8' && data.length === size) return privateKey(params, data);
    const isPlain = format === 'raw' || (format === 'spki' && data[0] === UNCOMPRESSED);
    const key = isPlain ? data : der.decodeKeyInfo(format, data, params.namedCurve, EC_PUBLIC_KEY + oid);
    return format === 'pkcs8' ? decodePrivate(params, key, size) : publicKey(params, toPoint(params, key));
  },

  importJwk(params, jwk) {
    const { size, jwkName } = curveOf(params);
    requireMember(jwk, 'kty', 'EC');
    requireMember(jwk, 'crv', params.namedCurve);
    if (usages === SIGNING) requireMember(jwk, 'alg', jwkName, undefined);
    const point = concat([Uint8Array.of(UNCOMPRESSED), sized(bytesOf(jwk, 'x'), size), sized(bytesOf(jwk, 'y'), size)]);
    return fromJwk(params, jwk, toPoint(params, point), size);
  },

  exportDer: ({ type, algorithm, parts: [point, secret] }) =>
    der.encodeKeyInfo(type, EC_PUBLIC_KEY + curveOf(algorithm).oid, type === 'public' ? point : der.encode(
      der.SEQUENCE, der.encodeUnsigned(Uint8Array.of(1)), der.encode(der.OCTET_STRING, secret),
      der.encode(PUBLIC_KEY_TAG, der.encodeBits(point)))),

  exportJwk({ algorithm, parts: [point, secret] }) {
    const { size } = curveOf(algorithm);
    const [x, y] = [point.subarray(1, -size), point.subarray(-size)].map(toBase64Url);
    return { kty: 'EC', x, y, crv: algorithm.namedCurve, ...secret && { d: toBase64Url(secret) } };
  },
});

const cfrg = (size: number, oid: string, operations: Algorithm['params']): Algorithm => ({
  params: { generate: [], import: [], ...operations },
  usages: operations.sign ? SIGNING : AGREEING,
  formats: FORMATS,
  generate: params => pairOf(params, compute('random', size)),

  importBytes(params, data, format) {
    const key = format === 'raw' ? data : der.decodeKeyInfo(format, data, params.name, oid);
    if (format === 'pkcs8') return privateKey(params, der.decode(der.OCTET_STRING, key));
    return publicKey(params, sized(key, size));
  },

  importJwk(params, jwk) {
    requireMember(jwk, 'kty', 'OKP');
    requireMember(jwk, 'crv', params.name);
    if (operations.sign) requireMember(jwk, 'alg', params.name, 'EdDSA', undefined);
    return fromJwk(params, jwk, sized(bytesOf(jwk, 'x'), size), size);
  },

  exportDer: ({ type, parts: [point, secret] }) =>
    der.encodeKeyInfo(type, oid, secret ? der.encode(der.OCTET_STRING, secret) : point),

  exportJwk: ({ algorithm: { name }, parts: [point, secret] }) => ({
    ...operations.sign && { alg: name }, crv: name, ...secret && { d: toBase64Url(secret) }, x: toBase64Url(point),
    kty: 'OKP',
  }),

  sign: ({ name, context }, key, data) => compute('okp.sign', name, key.parts[1], context ?? EMPTY, data),
  verify: ({ name, context }, key, data, signature) =>
    holds('okp.verify', name, key.parts[0], context ?? EMPTY, data, signature),
  derive,
});

export const curveAlgorithms: Record<string, Algorithm> = {
  ECDSA: {
    ...nist({ sign: ['hash'] }, SIGNING),
    sign: ({ hash }, key, data) => compute('ec.sign', key.algorithm.namedCurve!, key.parts[1], hash.name, data),
    verify: ({ hash }, key, data, signature) =>
      holds('ec.verify', key.algorithm.namedCurve!, key.parts[0], hash.name, data, signature),
  },
  ECDH: { ...nist({ derive: ['public'] }, AGREEING), derive },
  Ed25519: cfrg(32, '06032b6570', { sign: [] }),
  Ed448: cfrg(57, '06032b6571', { sign: ['context?'] }),
  X25519: cfrg(32, '06032b656e', { derive: ['public'] }),
  X448: cfrg(56, '06032b656f', { derive: ['public'] }),
};
