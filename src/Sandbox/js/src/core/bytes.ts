import { isFirstRuntime } from './runtime';

export type Bytes = Uint8Array<ArrayBuffer>;

/** Text is kept as a string for as long as possible, since the host encodes it faster than the guest. */
export type Data = string | Bytes;

const encoder = new TextEncoder();
const decoder = new TextDecoder();

export const toBytes = (data: Data): Bytes => typeof data === 'string' ? encoder.encode(data) : data;

export const toText = (data: Data): string =>
  typeof data !== 'string' ? decoder.decode(data) : data[0] === '\ufeff' && !isFirstRuntime ? data.slice(1) : data;

export const isBinary = (value: unknown): value is BufferSource =>
  ArrayBuffer.isView(value) || value instanceof ArrayBuffer;

/** Copies the bytes, because the app may reuse its buffer. */
export function copyOf(source: BufferSource): Bytes {
  if (source.byteLength === 0) return new Uint8Array();
  return (ArrayBuffer.isView(source)
    ? new Uint8Array(source.buffer, source.byteOffset, source.byteLength) : new Uint8Array(source)).slice();
}

export function toData(value: unknown, description: string): Data {
  if (typeof value === 'string') return value;
  if (isBinary(value)) return copyOf(value);
  throw new TypeError(`${description} must be a string, an ArrayBuffer or a typed array, not ${typeof value}.`);
}

export function toBuffer(bytes: Bytes): ArrayBuffer {
  return bytes.length === bytes.buffer.byteLength ? bytes.buffer : bytes.slice().buffer;
}

export function concat(chunks: Bytes[]): Bytes {
  if (chunks.length === 1) return chunks[0];
  const result = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.length, 0));
  let offset = 0;
  for (const chunk of chunks) {
    result.set(chunk, offset);
    offset += chunk.length;
  }
  return result;
}

/** Decodes a source file as an editor would: UTF-8, or UTF-16 with a byte order mark. */
export function decodeSource(bytes: Bytes): string {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return new TextDecoder('utf-16le').decode(bytes);
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return new TextDecoder('utf-16be').decode(bytes);
  return toText(bytes);
}
