import { type Data, toData } from '../core/bytes';
import { ask } from '../core/call';
import { BODY_BYTES_MAX } from '../core/message';
import { Blob, bytesOfBlob } from '../web/blob';
import { Content } from '../web/content';
import { BucketObject, BucketObjectBody, METADATA_HEADERS, type ObjectHead } from './bucket-object';

interface ObjectResponse {
  object?: ObjectHead;
  range?: { offset: number; length: number };
  conditionFailed?: boolean;
}

/** As HTTP allows, a Range header that is not one valid byte range is ignored. */
function toRange(range?: Quil.Range | Headers): Quil.Range | undefined {
  if (!(range instanceof Headers)) return range;
  const [, first, last] = /^bytes=(\d*)-(\d*)$/i.exec(range.get('range') ?? '') ?? [];
  if (!first) return last ? { suffix: Number(last) } : undefined;
  const offset = Number(first);
  if (!last) return { offset };
  return Number(last) < offset ? undefined : { offset, length: Number(last) - offset + 1 };
}

const unquote = (etag?: string | null) => etag?.replace(/^"(.*)"$/, '$1');

function toCondition(onlyIf?: Quil.Condition | Headers): Quil.Condition | undefined {
  if (!onlyIf) return undefined;
  const { etagMatches, etagDoesNotMatch, ...others } = onlyIf instanceof Headers
    ? { etagMatches: onlyIf.get('if-match'), etagDoesNotMatch: onlyIf.get('if-none-match')?.replace(/^W\//, '') }
    : onlyIf;
  // Ignoring If-Modified-Since only costs a transfer, but ignoring If-Unmodified-Since could overwrite an object.
  const hasDate = onlyIf instanceof Headers && !etagMatches && onlyIf.has('if-unmodified-since');
  const [other] = hasDate ? ['If-Unmodified-Since'] : Object.keys(others);
  if (other) throw new TypeError(`The condition ${other} is not supported. Use etagMatches or etagDoesNotMatch.`);
  return { etagMatches: unquote(etagMatches), etagDoesNotMatch: unquote(etagDoesNotMatch) };
}

function toMetadata(metadata?: Quil.HttpMetadata | Headers): Quil.HttpMetadata | undefined {
  if (!(metadata instanceof Headers)) return metadata;
  return Object.fromEntries(METADATA_HEADERS.map(([field, header]) => [field, metadata.get(header)]));
}

function readValue(value: unknown): Data | Promise<Data> {
  if (value === null) return '';
  const content = typeof value === 'object' && Content.ofStream(value);
  if (content) return content.read(BODY_BYTES_MAX);
  return value instanceof Blob ? bytesOfBlob(value) : toData(value, 'Content that is not a Blob or a stream');
}

export const bucket = (binding: string): Quil.Bucket => ({
  async head(key) {
    const { head } = await ask<ObjectResponse>({ op: 'bucket.head', binding, key });
    return head.object ? new BucketObject(head.object) : null;
  },

  get: (async (key: string, options?: Quil.GetOptions) => {
    const { head, body } = await ask<ObjectResponse>(
      { op: 'bucket.get', binding, key, range: toRange(options?.range), onlyIf: toCondition(options?.onlyIf) });
    if (!head.object) return null;
    return head.conditionFailed ? new BucketObject(head.object) : new BucketObjectBody(head.object, body, head.range);
  }) as Quil.Bucket['get'],

  async put(key, value, { httpMetadata, customMetadata, onlyIf } = {}) {
    const options = { httpMetadata: toMetadata(httpMetadata), customMetadata, onlyIf: toCondition(onlyIf) };
    const data = readValue(value);
    const { head } = await ask<ObjectResponse>(
      { op: 'bucket.put', binding, key, ...options }, data instanceof Promise ? await data : data);
    return head.conditionFailed ? null : new BucketObject(head.object!);
  },

  async delete(keys) {
    await ask({ op: 'bucket.delete', binding, keys: Array.isArray(keys) ? keys : [keys] });
  },

  async list(options) {
    const { head } = await ask<Omit<Quil.Listing, 'objects'> & { objects?: ObjectHead[] }>(
      { ...options, op: 'bucket.list', binding });
    const { objects = [], delimitedPrefixes = [], truncated, cursor } = head;
    return { objects: objects.map(object => new BucketObject(object)), delimitedPrefixes, truncated, cursor };
  },
});
