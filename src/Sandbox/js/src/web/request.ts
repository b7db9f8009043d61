import type { Bytes } from '../core/bytes';
import type { HeaderPairs } from '../core/message';
import { bodies, Body } from './body';
import { Content } from './content';

export type RequestOptions = Omit<RequestInit, 'body'> & { body?: unknown };

export interface RequestHead {
  method: string;
  url: string;
  headers: HeaderPairs;
}

/** In place of a URL: the host has validated the request, so it is not parsed again. */
const FROM_HOST = {};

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
  #redirect: RequestRedirect = 'manual';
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
    this.#redirect = init?.redirect ?? original?.redirect ?? 'follow';
    this.#signal = (init instanceof Request ? init.#signal : init?.signal) ?? (original && original.#signal);
    if (bodies.content(this) && !allowsBody(this.#method)) {
      throw new TypeError(`A ${this.#method} request cannot have a body.`);
    }
  }

  get url() { return this.#url; }
  get method() { return this.#method; }
  get redirect() { return this.#redirect; }
  get signal() { return this.#signal ??= new AbortController().signal; }

  clone(): Request {
    return new Request(this, { method: this.#method, body: bodies.cloneContent(this) });
  }
}
