import { type Data, toBytes, toData } from '../core/bytes';
import { ask } from '../core/call';
import { BODY_BYTES_MAX } from '../core/message';
import { isFirstRuntime, refuse } from '../core/runtime';
import { compute } from '../crypto/primitives';
import { Blob, bytesOfBlob } from '../web/blob';
import { Content } from '../web/content';
import { BucketObject, BucketObjectBody, METADATA_HEADERS, type ObjectHead } from './bucket-object';
import { accept, refuseOptions } from './options';

const CHECKSUMS = ['md5', 'sha1', 'sha256', 'sha384', 'sha512'] as const;
const METADATA_FIELDS = METADATA_HEADERS.map(([field]) => field);

interface ObjectResponse {
  object?: ObjectHead;
  range?: { offset: number; length: number };
  conditionFailed?: boolean;
}

/** As HTTP allows, a Range header that is not one valid byte range is ignored. */
function toRange(range?: Quil.Range | Headers): Quil.Range | undefined {
  if (range === undefined || range === null) return undefined;
  if (!(range instanceof Headers)) {
    const isSuffix = Object(range).suffix !== undefined;
    return accept(range, 'this range', ...isSuffix ? ['suffix'] : ['offset', 'length']) as Quil.Range;
  }
  const [, first, last] = /^bytes=(\d*)-(\d*)$/i.exec(range.get('range') ?? '') ?? [];
  if (!first) return last ? { suffix: Number(last) } : undefined;
  const offset = Number(first);
  if (!last) return { offset };
  return Number(last) < offset ? undefined : { offset, length: Number(last) - offset + 1 };
}

const unquote = (etag?: string | null) => etag?.replace(/^"(.*)"$/, '$1');

function toCondition(onlyIf?: Quil.Condition | Headers): Quil.Condition | undefined {
  if (!onlyIf) return undefined;
  if (!(onlyIf instanceof Headers)) accept(onlyIf, 'onlyIf', 'etagMatches', 'etagDoesNotMatch');
  const { etagMatches, etagDoesNotMatch, ...others } = onlyIf instanceof Headers
    ? { etagMatches: onlyIf.get('if-match'), etagDoesNotMatch: onlyIf.get('if-none-match')?.replace(/^W\//, '') }
    : onlyIf;
  const hasDate = onlyIf instanceof Headers && !etagMatches && onlyIf.has('if-unmodified-since');
  const [other] = hasDate ? ['If-Unmodified-Since'] : Object.keys(others);
  if (other) throw new TypeError(`The condition ${other} is not supported. Use etagMatches or etagDoesNotMatch.`);
  return { etagMatches: unquote(etagMatches), etagDoesNotMatch: unquote(etagDoesNotMatch) };
}

function toMetadata(metadata?: Quil.HttpMetadata | Headers): Quil.HttpMetadata | undefined {
  if (!(metadata instanceof Headers)) return accept(metadata, 'httpMetadata', ...METADATA_FIELDS);
  return Object.fromEntries(METADATA_HEADERS.map(([field, header]) => [field, metadata.get(header)]));
}

function readValue(value: unknown): Data | Promise<Data> {
  if (value === null) return '';
  const content = typeof value === 'object' && Content.ofStream(value);
  if (content) return content.read(BODY_BYTES_MAX);
  return value instanceof Blob ? bytesOfBlob(value) : toData(value, 'Content that is not a Blob or a stream');
}

function verifyChecksums(options: Quil.PutOptions, data: Data): void {
  for (const name of CHECKSUMS) {
    if (options[name] === undefined || options[name] === null) continue;
    const given = toData(options[name], `The option ${name}`);
    const expected = typeof given === 'string' ? given.toLowerCase() : given.toHex();
    const actual = compute(...name === 'md5' ? [name] : ['digest', name.replace('sha', 'SHA-')], toBytes(data)).toHex();
    if (actual === expected) continue;
    const message = `The content has the ${name} ${actual}, not ${expected}. Nothing was stored.`;
    throw Object.assign(new Error(message), { code: 'BadDigest', retryable: false });
  }
}

/** As in HTTP, If-None-Match takes precedence, and times have whole seconds. */
const isUnmodified = (onlyIf: unknown, { uploaded = Infinity }: ObjectHead) => onlyIf instanceof Headers
  && !isFirstRuntime && !onlyIf.has('if-none-match')
  && uploaded < Date.parse(onlyIf.get('if-modified-since') ?? '') + 1000;

export const bucket = (binding: string): Quil.Bucket => ({
  async head(key, options?: unknown) {
    refuseOptions(options, 'head');
    const { head } = await ask<ObjectResponse>({ op: 'bucket.head', binding, key });
    return head.object ? new BucketObject(head.object) : null;
  },

  get: (async (key: string, options?: Quil.GetOptions) => {
    const { range, onlyIf } = accept(typeof options === 'number' ? {} : options, 'get', 'range', 'onlyIf');
    const { head, body } = await ask<ObjectResponse>(
      { op: 'bucket.get', binding, key, range: toRange(range), onlyIf: toCondition(onlyIf) });
    if (!head.object) return null;
    return head.conditionFailed || isUnmodified(onlyIf, head.object)
      ? new BucketObject(head.object) : new BucketObjectBody(head.object, body, head.range);
  }) as Quil.Bucket['get'],

  async put(key, value, given) {
    const { httpMetadata, customMetadata, onlyIf, storageClass, ...checksums }
      = accept(given, 'put', 'httpMetadata', 'customMetadata', 'onlyIf', 'storageClass', ...CHECKSUMS);
    if (storageClass && storageClass !== 'Standard') {
      refuse(`The storageClass "${storageClass}" is not supported. Use "Standard".`);
    }
    const options = { httpMetadata: toMetadata(httpMetadata), customMetadata, onlyIf: toCondition(onlyIf) };
    const content = readValue(value);
    const data = content instanceof Promise ? await content : content;
    // The host refuses larger content, of which only the beginning may have been read.
    if (!isFirstRuntime && data.length <= BODY_BYTES_MAX) verifyChecksums(checksums, data);
    const { head } = await ask<ObjectResponse>({ op: 'bucket.put', binding, key, ...options }, data);
    return head.conditionFailed ? null : new BucketObject(head.object!);
  },

  async delete(keys, options?: unknown) {
    refuseOptions(options, 'delete');
    await ask({ op: 'bucket.delete', binding, keys: Array.isArray(keys) ? keys : [keys] });
  },

  async list(given) {
    // Listed objects always have the metadata that `include` asks for.
    const options = accept(given, 'list', 'prefix', 'delimiter', 'cursor', 'startAfter', 'limit', 'include');
    const { head } = await ask<Omit<Quil.Listing, 'objects'> & { objects?: ObjectHead[] }>(
      { ...options, op: 'bucket.list', binding });
    const { objects = [], delimitedPrefixes = [], truncated, cursor } = head;
    return { objects: objects.map(object => new BucketObject(object)), delimitedPrefixes, truncated, cursor };
  },
});
