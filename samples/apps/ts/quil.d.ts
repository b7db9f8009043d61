/** The handlers and bindings of an app. Request, Response and other web APIs come from TypeScript's own libraries. */
declare namespace Quil {
  /** The default export of an app. */
  interface App<Env = unknown, Body = unknown> {
    fetch?(request: Request, env: Env, context: Context): Response | Promise<Response>;
    queue?(batch: Batch<Body>, env: Env, context: Context): unknown;
    scheduled?(event: ScheduledEvent, env: Env, context: Context): unknown;
    handler?(event: unknown, context: LambdaContext<Env>): unknown;
    map?(object: BucketObjectBody, previous: unknown, env: Env, job: { round: number }): unknown;
    reduce?(results: unknown[], previous: unknown, env: Env, job: { round: number }): unknown;
  }

  interface Context {
    /** Keeps the call running until the promise settles. An HTTP response does not wait for it. */
    waitUntil(promise: Promise<unknown>): void;
    /** In `fetch`: the address of the client, or of the proxy in front of the node. */
    clientIp?: string;
  }

  interface LambdaContext<Env = unknown> extends Context {
    env: Env;
    awsRequestId: string;
    functionName: string;
    functionVersion: string;
    invokedFunctionArn: string;
    memoryLimitInMB: string;
    logGroupName: string;
    logStreamName: string;
    callbackWaitsForEmptyEventLoop: boolean;
    getRemainingTimeInMillis(): number;
    succeed(result?: unknown): void;
    fail(error?: unknown): void;
    done(error?: unknown, result?: unknown): void;
  }

  interface RetryOptions {
    /** From 0 to 86,400. */
    delaySeconds?: number;
  }

  interface ScheduledEvent {
    cron: string;
    scheduledTime: number;
  }

  /** What a binding throws when the node or a service refuses. */
  interface ServiceError extends Error {
    code: string;
    retryable: boolean;
  }

  // Buckets

  interface Bucket {
    head(key: string): Promise<BucketObject | null>;
    get(key: string, options?: GetOptions & { onlyIf?: undefined }): Promise<BucketObjectBody | null>;
    /** The result has no body if the condition fails. */
    get(key: string, options: GetOptions): Promise<BucketObjectBody | BucketObject | null>;
    /** Returns null if the condition fails. */
    put(key: string, value: string | BufferSource | Blob | ReadableStream | null, options?: PutOptions):
      Promise<BucketObject | null>;
    delete(keys: string | string[]): Promise<void>;
    list(options?: { prefix?: string; delimiter?: string; cursor?: string; startAfter?: string; limit?: number }):
      Promise<Listing>;
  }

  type Range = { offset?: number; length?: number } | { suffix: number };

  /** Each is one ETag, or `*` for any. */
  interface Condition {
    etagMatches?: string;
    etagDoesNotMatch?: string;
  }

  interface GetOptions {
    range?: Range | Headers;
    onlyIf?: Condition | Headers;
  }

  interface PutOptions {
    httpMetadata?: HttpMetadata | Headers;
    customMetadata?: Record<string, string>;
    onlyIf?: Condition | Headers;
    storageClass?: 'Standard';
    /** A checksum is hexadecimal text or bytes. If it does not match, `put` fails with the code `BadDigest`. */
    md5?: string | BufferSource;
    sha1?: string | BufferSource;
    sha256?: string | BufferSource;
    sha384?: string | BufferSource;
    sha512?: string | BufferSource;
  }

  interface HttpMetadata {
    contentType?: string;
    contentLanguage?: string;
    contentDisposition?: string;
    contentEncoding?: string;
    cacheControl?: string;
  }

  interface BucketObject {
    key: string;
    size: number;
    etag: string;
    /** The ETag in quotes, as a header needs it. */
    httpEtag: string;
    uploaded: Date;
    httpMetadata: HttpMetadata;
    customMetadata: Record<string, string>;
    writeHttpMetadata(headers: Headers): void;
  }

  interface BucketObjectBody extends BucketObject {
    range: { offset: number; length: number };
    body: ReadableStream;
    bodyUsed: boolean;
    text(): Promise<string>;
    json<T>(): Promise<T>;
    bytes(): Promise<Uint8Array<ArrayBuffer>>;
    arrayBuffer(): Promise<ArrayBuffer>;
    blob(): Promise<Blob>;
  }

  interface Listing {
    objects: BucketObject[];
    delimitedPrefixes: string[];
    truncated: boolean;
    cursor?: string;
  }

  // Queues and topics

  interface Queue<Body = unknown> {
    send(body: Body, options?: SendOptions): Promise<void>;
    /** If it fails, some of the messages may have been sent. */
    sendBatch(messages: Iterable<SendOptions & { body: Body }>, options?: SendOptions): Promise<void>;
  }

  interface SendOptions {
    /** The default is `json`. */
    contentType?: 'json' | 'text';
    delaySeconds?: number;
    groupId?: string;
    deduplicationId?: string;
  }

  interface Topic {
    /** Sends strings and bytes as they are, and other values as JSON. */
    publish(payload: unknown, options?: { topic?: string; qos?: 0 | 1; retain?: boolean }): Promise<void>;
  }

  interface Batch<Body = unknown> {
    queue: string;
    messages: Message<Body>[];
    ackAll(): void;
    retryAll(options?: RetryOptions): void;
  }

  interface Message<Body = unknown> {
    id: string;
    /** The parsed value if the message is JSON, and otherwise its text. A binary MQTT payload is a Uint8Array. */
    body: Body;
    /** The body before parsing. */
    text: string;
    timestamp: Date;
    attempts: number;
    source: 'queue' | 'bucket' | 'topic';
    topic?: string;
    groupId?: string;
    attributes?: Record<string, { DataType: string; StringValue?: string; BinaryValue?: string }>;
    ack(): void;
    retry(options?: RetryOptions): void;
  }

  // Graphs

  interface Graph {
    /** ASK gives `{ boolean }`. CONSTRUCT and DESCRIBE give N-Triples as a string. */
    query<Result = SelectResult>(sparql: string, values?: Values): Promise<Result>;
    update(sparql: string, values?: Values): Promise<void>;
    /** A store of `quil hg kv` in this graph; by default `kv`. */
    keyValues(store?: string): KeyValues;
  }

  interface KeyValues {
    get(key: string): Promise<string | null>;
    put(key: string, value: string): Promise<void>;
    /** Whether the key existed. */
    delete(key: string): Promise<boolean>;
    /** Changes the key only if it has the expected value, and tells whether it had. Null stands for a missing key. */
    compareAndSet(key: string, expected: string | null, value: string | null): Promise<boolean>;
  }

  /** Values of variables. A URL is an IRI, and a string is always a literal. */
  type Values = Record<string, string | number | bigint | boolean | Date | URL | Term>;

  interface Term {
    type: 'uri' | 'literal' | 'bnode';
    value: string;
    datatype?: string;
    'xml:lang'?: string;
  }

  interface SelectResult {
    head: { vars: string[] };
    results: { bindings: Record<string, Term>[] };
  }

  // Keys

  interface Key {
    encrypt(data: string | BufferSource, options?: KeyOptions): Promise<Uint8Array<ArrayBuffer>>;
    decrypt(data: BufferSource, options?: KeyOptions): Promise<Uint8Array<ArrayBuffer>>;
    sign(data: string | BufferSource, options?: KeyOptions): Promise<Uint8Array<ArrayBuffer>>;
    verify(data: string | BufferSource, signature: BufferSource, options?: KeyOptions): Promise<boolean>;
  }

  interface KeyOptions {
    algorithm?: string;
    /** For encryption: pairs that decryption must repeat. */
    context?: Record<string, string>;
  }

  // Actors

  interface Actors<Class = Record<string, (...args: unknown[]) => unknown>> {
    getByName(id: string): Stub<Class>;
    /** Queues a call without waiting for it to run. */
    send(id: string, method: keyof Class & string, ...args: unknown[]): Promise<void>;
  }

  type Stub<Class> = {
    [Name in keyof Class]: Class[Name] extends (...args: infer Args) => infer Result
      ? (...args: Args) => Promise<Awaited<Result>>
      : never;
  };

  interface ActorContext {
    id: string;
    storage: Storage;
  }

  /** Values are stored as JSON. */
  interface Storage {
    get<T>(key: string): Promise<T | undefined>;
    put(key: string, value: unknown): Promise<void>;
    delete(key: string): Promise<boolean>;
    deleteAll(): Promise<void>;
    list<T>(options?: {
      prefix?: string; start?: string; startAfter?: string; end?: string; reverse?: boolean; limit?: number;
    }): Promise<Map<string, T>>;
    getAlarm(): Promise<number | null>;
    setAlarm(time: number | Date): Promise<void>;
    deleteAlarm(): Promise<void>;
  }
}

/** Variables and secrets. */
declare const process: { env: Record<string, string | undefined> };
