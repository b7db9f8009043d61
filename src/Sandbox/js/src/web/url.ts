// The engine parses URLs. This adds the conversion of arguments, and searchParams.
import { defineClasses } from '../core/define';
import { toUsv } from '../core/idl';
import { queries, URLSearchParams } from './search-params';

const NativeUrl = globalThis.URL;
const FIELDS = [
  'href', 'protocol', 'username', 'password', 'host', 'hostname', 'port', 'pathname', 'search', 'hash',
] as const;

class URL {
  readonly #parsed: globalThis.URL;
  #params?: URLSearchParams;

  static {
    for (const name of FIELDS) {
      Object.defineProperty(this.prototype, name, {
        get(this: URL) { return this.#current()[name]; },
        set(this: URL, value: unknown) {
          this.#current()[name] = toUsv(value);
          if (this.#params && (name === 'href' || name === 'search')) queries.reset(this.#params, this.#parsed.search);
        },
        enumerable: true, configurable: true,
      });
    }
  }

  constructor(url: unknown, base?: unknown) {
    this.#parsed = base === undefined ? new NativeUrl(toUsv(url)) : new NativeUrl(toUsv(url), toUsv(base));
  }

  static canParse(url: unknown, base?: unknown): boolean {
    return base === undefined ? NativeUrl.canParse(toUsv(url)) : NativeUrl.canParse(toUsv(url), toUsv(base));
  }

  static parse(url: unknown, base?: unknown) { return URL.canParse(url, base) ? new URL(url, base) : null; }

  get origin() { return this.#parsed.origin; }
  get searchParams() { return this.#params ??= new URLSearchParams(this.#parsed.search); }

  toString() { return this.#current().href; }
  toJSON() { return this.#current().href; }

  /** Changes of searchParams are applied only now, so that a series of them costs linear time. */
  #current(): globalThis.URL {
    const query = this.#params && queries.takeChange(this.#params);
    if (query !== undefined) this.#parsed.search = query;
    return this.#parsed;
  }
}

export const completeUrl = () => defineClasses({ URL, URLSearchParams });
