// The part of DER that keys need. It is parsed here, so that the host never parses a guest's nested data.
import { type Bytes, concat } from '../core/bytes';
import { dataError, EMPTY } from './primitives';

export const INTEGER = 2, BIT_STRING = 3, OCTET_STRING = 4, SEQUENCE = 0x30;

const ZERO = Uint8Array.of(0);

const malformed = () => dataError('The key is not valid DER in this format. Decode PEM from Base64 first.');

export function split(bytes: Bytes): { tag: number; content: Bytes }[] {
  const elements = [];
  for (let at = 0; at < bytes.length;) {
    const tag = bytes[at++];
    let length = bytes[at++];
    if (length === 0x81) length = bytes[at++];
    else if (length === 0x82) length = bytes[at++] * 256 + bytes[at++];
    else if (length >= 0x80) throw malformed();
    if (!(at + length <= bytes.length)) throw malformed();
    elements.push({ tag, content: bytes.subarray(at, at += length) });
  }
  return elements;
}

/** The content of the only element. */
export function decode(tag: number, bytes: Bytes): Bytes {
  const elements = split(bytes);
  if (elements.length !== 1 || elements[0].tag !== tag) throw malformed();
  return elements[0].content;
}

/** The contents of the first elements of a sequence. */
export function decodeSequence(bytes: Bytes, ...tags: number[]): Bytes[] {
  const elements = split(decode(SEQUENCE, bytes));
  if (tags.some((tag, index) => elements[index]?.tag !== tag)) throw malformed();
  return tags.map((_, index) => elements[index].content);
}

export function encode(tag: number, ...contents: Bytes[]): Bytes {
  const content = concat(contents);
  const { length } = content;
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length];
  return concat([Uint8Array.of(tag, ...size), content]);
}

export const encodeUnsigned = (bytes: Bytes) => encode(INTEGER, bytes[0] & 0x80 ? ZERO : EMPTY, bytes);

export const encodeBits = (bytes: Bytes) => encode(BIT_STRING, ZERO, bytes);

export const VERSION_0 = encodeUnsigned(ZERO);

/** Puts a key into a SubjectPublicKeyInfo or PrivateKeyInfo. The identifier is an AlgorithmIdentifier's content. */
export function encodeKeyInfo(type: KeyType, identifierHex: string, key: Bytes): Bytes {
  const identifier = encode(SEQUENCE, Uint8Array.fromHex(identifierHex));
  return type === 'public'
    ? encode(SEQUENCE, identifier, encodeBits(key))
    : encode(SEQUENCE, VERSION_0, identifier, encode(OCTET_STRING, key));
}

export function decodeKeyInfo(format: KeyFormat, bytes: Bytes, kind: string, ...identifiersHex: string[]): Bytes {
  const [identifier, key] = format === 'spki'
    ? decodeSequence(bytes, SEQUENCE, BIT_STRING)
    : decodeSequence(bytes, INTEGER, SEQUENCE, OCTET_STRING).slice(1);
  if (!identifiersHex.includes(identifier.toHex())) throw dataError(`The key is not for ${kind}.`);
  if (format === 'spki' && key[0] !== 0) throw malformed();
  return format === 'spki' ? key.subarray(1) : key;
}
