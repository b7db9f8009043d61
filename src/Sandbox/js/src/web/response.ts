import type { Bytes } from '../core/bytes';
import { toDictionary } from '../core/idl';
import type { HeaderPairs } from '../core/message';
import { refuse } from '../core/runtime';
import { bodies, Body } from './body';
import { Content } from './content';

export interface ResponseHead {
  status: number;
  statusText?: string;
  headers: HeaderPairs;
  url: string;
  redirected?: boolean;
}

const allowsBody = (status: number) => status !== 204 && status !== 205 && status !== 304;

export let fetchedResponse: (head: ResponseHead, body?: Bytes) => Response;

export class Response extends Body {
  #status = 200;
  #statusText = '';
  #fetched?: ResponseHead;

  static {
    fetchedResponse = (head, body) => {
      const response = new Response(body && allowsBody(head.status) ? new Content(body) : null);
      response.#status = head.status;
      response.#statusText = head.statusText ?? '';
      response.#fetched = head;
      bodies.setHeaderPairs(response, head.headers);
      return response;
    };
  }

  constructor(body?: unknown, init?: ResponseInit) {
    super(body, init?.headers);
    if (!init) return;
    init = toDictionary(init, 'The options');
    const status = this.#status = Math.trunc(init.status ?? 200);
    this.#statusText = String(init.statusText ?? '');
    if (this.#statusText && /[\r\n]/.test(this.#statusText)) refuse('The statusText has a line break.');
    if (Reflect.get(init, 'webSocket')) refuse('The option webSocket is not supported.');
    if (!(status >= 200 && status <= 599)) throw new RangeError(`The status ${init.status} is not from 200 to 599.`);
    if (body && !allowsBody(status)) throw new TypeError(`A response with the status ${status} cannot have a body.`);
  }

  static json(value: unknown, init?: ResponseInit): Response {
    const json = JSON.stringify(value);
    if (json === undefined) throw new TypeError(`Response.json needs a JSON value, not ${typeof value}.`);
    const response = new Response(new Content(json), init);
    if (!init?.headers) bodies.setHeaderPairs(response, [['content-type', 'application/json']]);
    else if (!response.headers.has('content-type')) response.headers.set('content-type', 'application/json');
    return response;
  }

  static redirect(url: string | URL, status = 302): Response {
    if (![301, 302, 303, 307, 308].includes(status)) throw new RangeError(`The status ${status} is not a redirect.`);
    return new Response(null, { status, headers: { location: new URL(url).href } });
  }

  static error(): Response {
    const response = new Response();
    response.#status = 0;
    return response;
  }

  get status() { return this.#status; }
  get statusText() { return this.#statusText; }
  get ok() { return this.#status >= 200 && this.#status < 300; }
  get type() { return this.#status === 0 ? 'error' : 'default'; }
  get url() { return this.#fetched?.url ?? ''; }
  get redirected() { return this.#fetched?.redirected ?? false; }

  clone(): Response {
    const copy = new Response(bodies.cloneContent(this), { headers: this.headers, statusText: this.#statusText });
    copy.#status = this.#status;
    copy.#fetched = this.#fetched;
    return copy;
  }
}
