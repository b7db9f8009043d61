import { requireArguments, toPairs, toUsv } from '../core/idl';
import { type Entry, EntryList } from './entry-list';

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text.replace(/(%[\da-f]{2})+/gi, run => decoder.decode(Uint8Array.fromHex(run.replaceAll('%', ''))));
  }
}

/** Parses application/x-www-form-urlencoded. */
function parse(query: string): Entry<string>[] {
  return query.slice(query[0] === '?' ? 1 : 0).replaceAll('+', ' ').split('&').filter(Boolean).map(pair => {
    const at = pair.indexOf('=');
    return at < 0 ? [decode(pair), ''] : [decode(pair.slice(0, at)), decode(pair.slice(at + 1))];
  });
}

function serialize(list: Entry<string>[]): string {
  const text = list.map(entry => `${encodeURIComponent(entry[0])}=${encodeURIComponent(entry[1])}`).join('&');
  return text.replaceAll('%20', '+').replaceAll('!', '%21').replaceAll("'", '%27').replaceAll('(', '%28')
    .replaceAll(')', '%29').replaceAll('~', '%7E');
}

/** How a URL keeps its query and its searchParams equal. */
export let queries: {
  reset(params: URLSearchParams, query: string): void;
  /** The query, if the parameters have changed since the last call. */
  takeChange(params: URLSearchParams): string | undefined;
};

export class URLSearchParams {
  readonly #entries = new EntryList<string>();
  #hasChanged = false;

  static {
    queries = {
      reset(params, query) { params.#entries.list = parse(query); },
      takeChange(params) {
        if (!params.#hasChanged) return undefined;
        params.#hasChanged = false;
        return serialize(params.#entries.list);
      },
    };
  }

  constructor(init?: unknown) {
    if (Object(init) !== init) {
      this.#entries.list = parse(toUsv(init ?? ''));
      return;
    }
    const pairs = toPairs(init as object, 'A search parameter');
    this.#entries.list = Symbol.iterator in Object(init) ? pairs : [...new Map(pairs)];
  }

  get size() { return this.#entries.size; }

  append(name: unknown, value: unknown): void {
    requireArguments(arguments.length, 2, 'append');
    this.#change().append(toUsv(name), toUsv(value));
  }

  set(name: unknown, value: unknown): void {
    requireArguments(arguments.length, 2, 'set');
    this.#change().set(toUsv(name), toUsv(value));
  }

  delete(name: unknown, value?: unknown): void {
    this.#change().delete(toUsv(name), entry => value === undefined || entry[1] === toUsv(value));
  }

  sort(): void {
    this.#change().list = this.#entries.list.toSorted((a, b) => a[0] < b[0] ? -1 : a[0] > b[0] ? 1 : 0);
  }

  has(name: unknown, value?: unknown): boolean {
    return value === undefined ? this.get(name) !== null : this.getAll(name).includes(toUsv(value));
  }

  get(name: unknown) { return this.#entries.get(toUsv(name)); }
  getAll(name: unknown) { return this.#entries.getAll(toUsv(name)); }
  entries() { return this.#entries.entries(); }
  keys() { return this.#entries.entries().map(entry => entry[0]); }
  values() { return this.#entries.entries().map(entry => entry[1]); }
  [Symbol.iterator]() { return this.#entries.entries(); }
  toString() { return serialize(this.#entries.list); }

  forEach(callback: (value: string, name: string, params: URLSearchParams) => void, thisArg?: unknown): void {
    for (const entry of this.#entries.entries()) callback.call(thisArg, entry[1], entry[0], this);
  }

  #change(): EntryList<string> {
    this.#hasChanged = true;
    return this.#entries;
  }
}
