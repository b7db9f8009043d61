// The steps that all algorithms of the Web Cryptography API share.
import { type Bytes, isBinary, toBuffer, toBytes, toText } from '../core/bytes';
import { notSupported, toBinary, toEnum, toSequence, toUnsigned } from '../core/idl';
import { type Algorithm, HASHES, nameAmong, type Operation, type Params, readParams } from './algorithm';
import { curveAlgorithms } from './curves';
import { requirePermitted } from './jwk';
import { type CryptoKey, type Key, keyOf, toCryptoKey } from './key';
import { accessError, compute, dataError, requireRandomness } from './primitives';
import { rsaAlgorithms } from './rsa';
import { symmetricAlgorithms } from './symmetric';

const ALGORITHMS = { ...symmetricAlgorithms, ...rsaAlgorithms, ...curveAlgorithms };
const USAGES: KeyUsage[] = ['encrypt', 'decrypt', 'sign', 'verify', 'deriveKey', 'deriveBits', 'wrapKey', 'unwrapKey'];

type Normalized = [Algorithm, Params];

const syntaxError = (message: string) => new DOMException(message, 'SyntaxError');

const toFormat = (value: unknown) => toEnum<KeyFormat>(value, 'The format', ['raw', 'spki', 'pkcs8', 'jwk']);

function toUsages(value: unknown): KeyUsage[] {
  const given = toSequence(value, 'The usages').map(usage => toEnum(usage, 'A usage', USAGES));
  return USAGES.filter(usage => given.includes(usage));
}

function normalize(identifier: unknown, operation: Operation): Normalized {
  const name = nameAmong(Object.keys(ALGORITHMS).filter(known => ALGORITHMS[known].params[operation]), identifier);
  return [ALGORITHMS[name], readParams(name, ALGORITHMS[name].params[operation]!, identifier)];
}

function usable(cryptoKey: unknown, { name }: Params, usage: KeyUsage): Key {
  const key = keyOf(cryptoKey);
  if (key.algorithm.name !== name) throw accessError(`The key is for ${key.algorithm.name}, not for ${name}.`);
  if (!key.usages.includes(usage)) throw accessError(`This ${key.type} key does not have the usage "${usage}".`);
  return key;
}

function requireUsages(usages: KeyUsage[], allowed: KeyUsage[], name: string): void {
  const other = usages.find(usage => !allowed.includes(usage));
  if (other) throw syntaxError(`This ${name} key cannot have the usage "${other}".`);
}

function requireFormat({ formats }: Algorithm, format: KeyFormat, name: string): void {
  if (!formats.includes(format)) {
    throw notSupported(`The format "${format}" is not supported for ${name}. Use ${formats.join(' or ')}.`);
  }
}

function publish(key: Key): CryptoKey {
  if (key.type !== 'public' && key.usages.length === 0) throw syntaxError(`A ${key.type} key needs a usage.`);
  return toCryptoKey(key);
}

function importKey(
  format: KeyFormat, data: Bytes | JsonWebKey, [algorithm, params]: Normalized, extractable: boolean,
  usages: KeyUsage[],
): CryptoKey {
  requireFormat(algorithm, format, params.name);
  const jwk = format === 'jwk' ? data as JsonWebKey : undefined;
  const type = format === 'pkcs8' || jwk?.d !== undefined ? 'private' : 'public';
  requireUsages(usages, algorithm.usages.secret ?? algorithm.usages[type]!, params.name);
  if (extractable && !algorithm.exportJwk) throw syntaxError(`A ${params.name} key cannot be extractable.`);
  if (jwk) requirePermitted(jwk, algorithm.params.sign ? 'sig' : 'enc', extractable, usages);
  const material = jwk ? algorithm.importJwk!(params, jwk) : algorithm.importBytes(params, data as Bytes, format);
  return publish({ ...material, extractable, usages });
}

function exportKey(format: KeyFormat, key: Key): Bytes | JsonWebKey {
  const algorithm = ALGORITHMS[key.algorithm.name];
  if (!algorithm.exportJwk) throw notSupported(`Exporting a ${key.algorithm.name} key is not supported.`);
  if (!key.extractable) throw accessError('The key is not extractable.');
  requireFormat(algorithm, format, key.algorithm.name);
  if (format === 'jwk') return { key_ops: [...key.usages], ext: true, ...algorithm.exportJwk(key) };
  if ((format === 'pkcs8') !== (key.type === 'private')) throw accessError(`A ${key.type} key has no ${format} form.`);
  return format === 'raw' ? key.parts[0].slice() : algorithm.exportDer!(key);
}

function crypt(direction: 'encrypt' | 'decrypt', identifier: unknown, key: unknown, data: unknown): ArrayBuffer {
  const [algorithm, params] = normalize(identifier, 'crypt');
  if (params.name === 'AES-KW') throw notSupported('AES-KW is not supported here. Use wrapKey and unwrapKey.');
  const bytes = toBinary(data, 'The data');
  return toBuffer(algorithm.crypt!(direction, params, usable(key, params, direction), bytes));
}

/** AES-KW takes only whole blocks, so the JSON is padded with spaces for it. */
function encodeJwk(jwk: JsonWebKey, { name }: Params): Bytes {
  const json = JSON.stringify(jwk);
  return toBytes(name === 'AES-KW' ? json.padEnd(Math.ceil(json.length / 8) * 8) : json);
}

function decodeJwk(bytes: Bytes): JsonWebKey {
  try {
    return Object(JSON.parse(toText(bytes)));
  } catch {
    throw dataError('The unwrapped key is not JSON.');
  }
}

export class SubtleCrypto {
  async digest(identifier: unknown, data: unknown) {
    return toBuffer(compute('digest', nameAmong(HASHES, identifier), toBinary(data, 'The data')));
  }

  async encrypt(identifier: unknown, key: unknown, data: unknown) { return crypt('encrypt', identifier, key, data); }
  async decrypt(identifier: unknown, key: unknown, data: unknown) { return crypt('decrypt', identifier, key, data); }

  async sign(identifier: unknown, key: unknown, data: unknown) {
    const [algorithm, params] = normalize(identifier, 'sign');
    return toBuffer(algorithm.sign!(params, usable(key, params, 'sign'), toBinary(data, 'The data')));
  }

  async verify(identifier: unknown, key: unknown, signature: unknown, data: unknown) {
    const [algorithm, params] = normalize(identifier, 'sign');
    return algorithm.verify!(
      params, usable(key, params, 'verify'), toBinary(data, 'The data'), toBinary(signature, 'The signature'));
  }

  async generateKey(identifier: unknown, extractable: unknown, keyUsages: unknown) {
    requireRandomness('generateKey');
    const usages = toUsages(keyUsages);
    const [algorithm, params] = normalize(identifier, 'generate');
    requireUsages(usages, Object.values(algorithm.usages).flat(), params.name);
    const [key, privateKey] = algorithm.generate!(params).map(material => publish({
      ...material,
      extractable: material.type === 'public' || !!extractable,
      usages: usages.filter(usage => algorithm.usages[material.type]!.includes(usage)),
    }));
    return privateKey ? { publicKey: key, privateKey } : key;
  }

  async deriveBits(identifier: unknown, key: unknown, length: unknown = null) {
    const bits = length === null ? undefined : toUnsigned(length, 'The length');
    const [algorithm, params] = normalize(identifier, 'derive');
    return toBuffer(algorithm.derive!(params, usable(key, params, 'deriveBits'), bits));
  }

  async deriveKey(identifier: unknown, key: unknown, derivedType: unknown, extractable: unknown, keyUsages: unknown) {
    const usages = toUsages(keyUsages);
    const [algorithm, params] = normalize(identifier, 'derive');
    const [derived, sizing] = normalize(derivedType, 'keyLength');
    const secret = algorithm.derive!(params, usable(key, params, 'deriveKey'), derived.keyLength?.(sizing));
    return importKey('raw', secret, normalize(derivedType, 'import'), !!extractable, usages);
  }

  async importKey(keyFormat: unknown, data: unknown, identifier: unknown, extractable: unknown, keyUsages: unknown) {
    const [format, usages, normalized] = [toFormat(keyFormat), toUsages(keyUsages), normalize(identifier, 'import')];
    if (format !== 'jwk') return importKey(format, toBinary(data, 'The key'), normalized, !!extractable, usages);
    if (typeof data !== 'object' || isBinary(data)) throw new TypeError('A JWK must be an object. Parse it first.');
    return importKey(format, data ?? {}, normalized, !!extractable, usages);
  }

  async exportKey(format: unknown, key: unknown) {
    const exported = exportKey(toFormat(format), keyOf(key));
    return exported instanceof Uint8Array ? toBuffer(exported) : exported;
  }

  async wrapKey(format: unknown, key: unknown, wrappingKey: unknown, identifier: unknown) {
    const [algorithm, params] = normalize(identifier, 'crypt');
    const wrapper = usable(wrappingKey, params, 'wrapKey');
    const exported = exportKey(toFormat(format), keyOf(key));
    const bytes = exported instanceof Uint8Array ? exported : encodeJwk(exported, params);
    return toBuffer(algorithm.crypt!('encrypt', params, wrapper, bytes));
  }

  async unwrapKey(
    keyFormat: unknown, wrapped: unknown, unwrappingKey: unknown, identifier: unknown, keyType: unknown,
    extractable: unknown, keyUsages: unknown,
  ) {
    const [format, usages] = [toFormat(keyFormat), toUsages(keyUsages)];
    const [algorithm, params] = normalize(identifier, 'crypt');
    const normalized = normalize(keyType, 'import');
    const bytes = algorithm.crypt!(
      'decrypt', params, usable(unwrappingKey, params, 'unwrapKey'), toBinary(wrapped, 'The wrapped key'));
    return importKey(format, format === 'jwk' ? decodeJwk(bytes) : bytes, normalized, !!extractable, usages);
  }
}
