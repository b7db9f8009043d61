import { type Bytes, concat, type Data, toBytes, toData } from '../core/bytes';
import { part } from '../core/host';

const CONTENT = Symbol('content');

/** The bytes of a body, which can be read once. They become a stream only if the app uses them as one. */
export class Content {
  #data?: Data;
  #stream?: ReadableStream;
  #isRead = false;

  constructor(source: Data | ReadableStream) {
    if (typeof source === 'string' || source instanceof Uint8Array) this.#data = source;
    else this.#stream = source;
  }

  /** The content of a stream, or undefined for any other object. */
  static ofStream(value: object): Content | undefined {
    return Reflect.get(value, CONTENT) ?? ('getReader' in value ? new Content(value as ReadableStream) : undefined);
  }

  get isUsed(): boolean {
    // The standard gives no public access to this state of a stream.
    return this.#isRead || (this.#stream !== undefined && Reflect.get(this.#stream, '_disturbed') === true);
  }

  get stream(): ReadableStream {
    if (this.#stream) return this.#stream;
    // Enqueuing detaches the buffer, which a clone or a Blob may share.
    const bytes = toBytes(this.#data ?? '').slice();
    this.#data = undefined;
    return this.#stream = new (part('streams').ReadableStream)({
      type: 'bytes',
      start(controller) {
        if (bytes.length > 0) controller.enqueue(bytes);
        controller.close();
      },
    }) as unknown as ReadableStream;
  }

  /**
   * A stream that is created on first use. Frameworks often only pass it on, as in `new Response(old.body, old)`,
   * and a real stream would cost more than the rest of such a request.
   */
  lazyStream(): ReadableStream {
    return this.#stream ?? new Proxy(this, forwardToStream) as unknown as ReadableStream;
  }

  /** Stops reading a stream once it exceeds the limit. The caller must not modify the result. */
  read(limit = Infinity): Data | Promise<Data> {
    this.requireUnused();
    const data = this.#data;
    this.#isRead = true;
    this.#data = undefined;
    return data ?? readStream(this.#stream!, limit);
  }

  /** Returns two contents with the same bytes, which replace this one. */
  tee(): Content[] {
    this.requireUnused();
    return this.#stream ? this.#stream.tee().map(branch => new Content(branch)) : [this, new Content(this.#data!)];
  }

  requireUnused(): void {
    if (this.isUsed || this.#stream?.locked) {
      throw new TypeError('The body has already been used. Call clone() first to read it twice.');
    }
  }
}

const forwardToStream: ProxyHandler<Content> = {
  get(content, key) {
    if (key === CONTENT) return content;
    return key === 'then' ? undefined : Reflect.get(content.stream, key);
  },
  set: (content, key, value) => Reflect.set(content.stream, key, value),
  has: (content, key) => key in content.stream,
  getOwnPropertyDescriptor: (content, key) => Reflect.getOwnPropertyDescriptor(content.stream, key),
  getPrototypeOf: () => part('streams').ReadableStream.prototype,
};

async function readStream(stream: ReadableStream, limit: number): Promise<Bytes> {
  const reader = stream.getReader();
  const chunks: Bytes[] = [];
  for (let size = 0; size <= limit;) {
    const { done, value } = await reader.read();
    if (done) break;
    const chunk = toBytes(toData(value, 'A chunk of a body'));
    chunks.push(chunk);
    size += chunk.length;
  }
  return concat(chunks);
}
