// The layout of an entry, and the messages that its signatures cover.
import { type Bytes, bytes, decode, join, list, u64, u8 } from './bytes.js';
import { hash, tag } from './crypto.js';
import { check } from './errors.js';

export const entryBytesMax = 256 * 1024;
export const contentBytesMax = 192 * 1024;
export const partsMax = 256;

/** The most bytes of a message, or of an update without parts. */
export const inlineBytesMax = 64 * 1024;

export const DataType = {
  text: 1, bytes: 2, update: 3, updateInParts: 4, snapshot: 5, trim: 6, space: 16, seed: 17, forget: 18, words: 19,
} as const;

const kinds = ['epoch', 'data'] as const;

export interface Header {
  readonly kind: (typeof kinds)[number];
  readonly position: number;
  readonly floor: number;
  readonly previous: Bytes;
  readonly writeKey: Bytes;
  readonly parts: readonly Bytes[];
}

export interface Entry {
  readonly header: Header;
  readonly box: Bytes;
  readonly signature: Bytes;
}

export interface Body {
  readonly author: number;
  readonly time: number;
  readonly type: number;
  readonly content: Bytes;
}

export const encodeHeader = (header: Header): Bytes => join(u8(1), u8(kinds.indexOf(header.kind) + 1),
  u64(header.position), u64(header.floor), header.previous, header.writeKey, list(header.parts));

export function decodeEntry(encoded: Bytes): Entry {
  check(encoded.length <= entryBytesMax, 'malformed', 'The entry has more than 256 KiB.');
  return decode(encoded, reader => {
    check(reader.u8() === 1, 'unsupported', 'Its version is unknown. Update this app.');
    const header: Header = {
      kind: reader.oneOf(kinds),
      position: reader.u64(),
      floor: reader.u64(),
      previous: reader.fixed(32),
      writeKey: reader.fixed(32),
      parts: reader.list(() => reader.fixed(32), partsMax),
    };
    check(header.floor <= header.position, 'malformed', 'The floor is above the position.');
    check(header.kind === 'data' || header.parts.length === 0, 'malformed', 'An epoch entry has parts.');
    return { header, box: reader.fixed(reader.remaining - 64), signature: reader.fixed(64) };
  });
}

export const encodeBody = (body: Body): Bytes =>
  join(u64(body.author), u64(body.time), u8(body.type), bytes(body.content));

export const decodeSignedBody = (encoded: Bytes): Body & { signature: Bytes } => decode(encoded, reader => ({
  author: reader.u64(),
  time: reader.time(),
  type: reader.u8(),
  content: reader.bytes(contentBytesMax),
  signature: reader.fixed(64),
}));

export const hashOf = ({ header, box }: Pick<Entry, 'header' | 'box'>): Promise<Bytes> =>
  hash('entry', encodeHeader(header), box);

export const authorMessage = (id: Bytes, transcript: Bytes, header: Header, body: Body): Bytes =>
  join(tag('author'), id, transcript, encodeHeader(header), encodeBody(body));

export const writeMessage = (id: Bytes, entryHash: Bytes): Bytes => join(tag('write'), id, entryHash);
