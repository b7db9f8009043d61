import type { Bytes } from '../core/bytes';
import { toDictionary } from '../core/idl';
import type { HeaderPairs } from '../core/message';
import { isFirstRuntime, refuse } from '../core/runtime';
import { bodies, Body } from './body';
import { Content } from './content';
import { DEFAULT_SETTINGS, readSettings } from './request-settings';

export type RequestOptions = Omit<RequestInit, 'body'> & { body?: unknown };

export interface RequestHead {
  method: string;
  url: string;
  headers: HeaderPairs;
}

/** In place of a URL: the host has validated the request, so it is not parsed again. */
const FROM_HOST = {};

const INCOMING_SETTINGS = { ...DEFAULT_SETTINGS, redirect: 'manual' };

const allowsBody = (method: string) => method !== 'GET' && method !== 'HEAD';

function normalizeMethod(method: string): string {
  if (!/^[\w!#$%&'*+.^`|~-]+$/.test(method)) throw new TypeError(`"${method}" is not a valid HTTP method.`);
  return String(method).toUpperCase();
}

export let incomingRequest: (head: RequestHead, body: Bytes) => Request;

/** The signal that the app has passed, if any. */
export let signalOf: (request: Request) => AbortSignal | undefined;

export class Request extends Body {
  #url = '';
  #method = '';
  #settings = INCOMING_SETTINGS;
  #signal?: AbortSignal;

  static {
    signalOf = request => request.#signal;
    incomingRequest = ({ method, url, headers }, body) => {
      const request = new Request(FROM_HOST, allowsBody(method) ? { body: new Content(body) } : undefined);
      request.#url = url;
      request.#method = method;
      bodies.setHeaderPairs(request, headers);
      return request;
    };
  }

  constructor(input: unknown, init?: RequestOptions) {
    const original = input instanceof Request ? input : undefined;
    const body = init?.body === undefined ? original?.body : init.body;
    super(body, init?.headers ?? original?.headers);
    if (input === FROM_HOST) return;
    this.#url = original?.url ?? new URL(String(input)).href;
    this.#method = normalizeMethod(init?.method ?? original?.method ?? 'GET');
    const inherited = original ? original.#settings : DEFAULT_SETTINGS;
    this.#settings = init ? readSettings(toDictionary(init, 'The options'), inherited) : inherited;
    const signal = init instanceof Request ? init.#signal : init?.signal;
    if (signal && !signal.throwIfAborted) refuse('The option signal must be an AbortSignal.');
    this.#signal = signal === null && !isFirstRuntime ? undefined : signal ?? (original && original.#signal);
    if (bodies.content(this) && !allowsBody(this.#method)) {
      throw new TypeError(`A ${this.#method} request cannot have a body.`);
    }
  }

  get url() { return this.#url; }
  get method() { return this.#method; }
  get destination() { return ''; }
  get cache() { return this.#settings.cache; }
  get credentials() { return this.#settings.credentials; }
  get duplex() { return this.#settings.duplex; }
  get integrity() { return this.#settings.integrity; }
  get keepalive() { return this.#settings.keepalive; }
  get mode() { return this.#settings.mode; }
  get redirect() { return this.#settings.redirect; }
  get referrer() { return this.#settings.referrer; }
  get referrerPolicy() { return this.#settings.referrerPolicy; }
  get signal() { return this.#signal ??= new AbortController().signal; }

  clone(): Request {
    return new Request(this, { method: this.#method, body: bodies.cloneContent(this) });
  }
}

// Such apps may assign their own values to these names.
if (isFirstRuntime) {
  for (const name of ['destination', ...Object.keys(DEFAULT_SETTINGS)]) {
    if (name !== 'redirect') Reflect.deleteProperty(Request.prototype, name);
  }
}
