import { type Bytes, copyOf, type Data, isBinary, toBytes, toText } from '../core/bytes';
import { part } from '../core/host';
import { toUsv } from '../core/idl';
import { BODY_BYTES_MAX, type HeaderPairs } from '../core/message';
import { isFirstRuntime } from '../core/runtime';
import { Blob, bytesOfBlob } from './blob';
import { Content } from './content';
import { encodeForm, FormData } from './form-data';

const URL_ENCODED = 'application/x-www-form-urlencoded';

/** Converts what an app passes as a body, and gives the Content-Type that it implies. */
function extract(body: NonNullable<unknown>): { content: Content; type?: string } {
  if (typeof body !== 'object') return { content: new Content(toUsv(body)), type: 'text/plain;charset=UTF-8' };
  // First, because instanceof on a lazy stream would load the streams.
  const content = Content.ofStream(body);
  if (content) {
    content.requireUnused();
    return { content };
  }
  if (body instanceof Content) return { content: body };
  if (isBinary(body)) return { content: new Content(copyOf(body)) };
  if (body instanceof Blob) return { content: new Content(bytesOfBlob(body)), type: body.type };
  if (body instanceof FormData) return extract(encodeForm(body));
  if (body instanceof URLSearchParams) return { content: new Content(`${body}`), type: `${URL_ENCODED};charset=UTF-8` };
  return extract(String(body));
}

/** What the prelude may do with a body, but an app may not. */
export let bodies: {
  content(body: Body): Content | undefined;
  cloneContent(body: Body): Content | undefined;
  /** Reads for a message to the host, which refuses it if it is too large. */
  read(body: Body): Data | Promise<Data>;
  headerPairs(body: Body): HeaderPairs;
  /** Sets headers that the host has already validated. */
  setHeaderPairs(body: Body, pairs: HeaderPairs): void;
};

/** The headers and the content of a Request or Response. Headers stay plain pairs until the app asks for them. */
export class Body {
  #content?: Content;
  #stream?: ReadableStream;
  #headers?: Headers;
  #pairs?: HeaderPairs;

  static {
    bodies = {
      content: body => body.#content,
      cloneContent(body) {
        const [kept, copy] = body.#content?.tee() ?? [];
        body.#content = kept;
        body.#stream = undefined;
        return copy;
      },
      read: body => body.#content?.read(BODY_BYTES_MAX) ?? '',
      headerPairs: body => body.#headers ? [...body.#headers] : body.#pairs ?? [],
      setHeaderPairs(body, pairs) { body.#pairs = pairs; },
    };
  }

  constructor(body: unknown, headers?: HeadersInit) {
    if (headers) this.#headers = new Headers(headers);
    if (body === undefined || body === null) return;
    const { content, type } = extract(body);
    this.#content = content;
    if (!type) return;
    if (!this.#headers) this.#pairs = [['content-type', type]];
    else if (!this.#headers.has('content-type')) this.#headers.set('content-type', type);
  }

  get headers(): Headers { return this.#headers ??= new Headers(this.#pairs); }
  get body(): ReadableStream | null { return (this.#stream ??= this.#content?.lazyStream()) ?? null; }
  get bodyUsed(): boolean { return this.#content?.isUsed ?? false; }

  async text(): Promise<string> { return toText(await this.#read()); }
  async json() { return JSON.parse(toText(await this.#read())); }
  async bytes(): Promise<Bytes> { return toBytes(await this.#read()).slice(); }
  async arrayBuffer(): Promise<ArrayBuffer> { return (await this.bytes()).buffer; }

  async blob(): Promise<Blob> {
    return new Blob([await this.#read()], { type: this.headers.get('content-type') ?? '' });
  }

  async formData() {
    const type = this.headers.get('content-type') ?? '';
    const mediaType = type.split(';')[0].trim().toLowerCase();
    if (mediaType === 'multipart/form-data') return part('multipart').parseForm(toBytes(await this.#read()), type);
    if (mediaType !== URL_ENCODED) {
      throw new TypeError(`The Content-Type of a form must be multipart/form-data or ${URL_ENCODED}, not "${type}".`);
    }
    const form = new FormData();
    // The added mark keeps a leading question mark or byte order mark in the first name.
    const query = isFirstRuntime ? await this.text() : await new Blob(['?', await this.#read()]).text();
    for (const [name, value] of new URLSearchParams(query)) form.append(name, value);
    return form;
  }

  #read(): Data | Promise<Data> {
    return this.#content?.read() ?? '';
  }
}
