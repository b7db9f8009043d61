import type { Bytes } from '../core/bytes';
import { Body } from '../web/body';
import { Content } from '../web/content';

export const METADATA_HEADERS = Object.entries({
  contentType: 'content-type',
  contentLanguage: 'content-language',
  contentDisposition: 'content-disposition',
  contentEncoding: 'content-encoding',
  cacheControl: 'cache-control',
}) as [keyof Quil.HttpMetadata, string][];

export interface ObjectHead {
  key: string;
  size: number;
  etag: string;
  uploaded?: number;
  httpMetadata?: Quil.HttpMetadata;
  customMetadata?: Record<string, string>;
}

export class BucketObject implements Quil.BucketObject {
  readonly key: string;
  readonly size: number;
  readonly etag: string;
  readonly httpEtag: string;
  readonly uploaded: Date;
  readonly httpMetadata: Quil.HttpMetadata;
  readonly customMetadata: Record<string, string>;

  constructor(head: ObjectHead) {
    this.key = head.key;
    this.size = head.size;
    this.etag = head.etag;
    this.httpEtag = `"${head.etag}"`;
    this.uploaded = new Date(head.uploaded ?? 0);
    this.httpMetadata = head.httpMetadata ?? {};
    this.customMetadata = head.customMetadata ?? {};
  }

  writeHttpMetadata(headers: Headers): void {
    for (const [field, header] of METADATA_HEADERS) {
      const value = this.httpMetadata[field];
      if (value) headers.set(header, value);
    }
  }
}

export class BucketObjectBody extends BucketObject implements Quil.BucketObjectBody {
  readonly #body: Body;

  constructor(head: ObjectHead, bytes: Bytes, readonly range = { offset: 0, length: bytes.length }) {
    super(head);
    this.#body = new Body(new Content(bytes));
  }

  get body() { return this.#body.body!; }
  get bodyUsed() { return this.#body.bodyUsed; }

  text() { return this.#body.text(); }
  json() { return this.#body.json(); }
  bytes() { return this.#body.bytes(); }
  arrayBuffer() { return this.#body.arrayBuffer(); }
  async blob() { return new Blob([await this.bytes()], { type: this.httpMetadata.contentType }); }
}
