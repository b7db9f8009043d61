// Adds what the engine's URL and URLSearchParams lack.
import { define, defineClasses } from '../core/define';

const NativeParams = URLSearchParams;
const { append, delete: remove } = NativeParams.prototype;
const setSearch = Object.getOwnPropertyDescriptor(URL.prototype, 'search')!.set!;

/** The native constructor ignores everything but strings. */
function CompleteParams(init?: unknown): URLSearchParams {
  const isObject = typeof init === 'object' && init !== null;
  const params = Reflect.construct(NativeParams, [isObject ? '' : String(init ?? '')], new.target);
  if (!isObject) return params;
  for (const [...pair] of Symbol.iterator in init ? init as Iterable<unknown[]> : Object.entries(init)) {
    if (pair.length !== 2) throw new TypeError('Each search parameter must be a pair of a name and a value.');
    append.call(params, String(pair[0]), String(pair[1]));
  }
  return params;
}

const LINK = Symbol('link');
type LinkedUrl = URL & { [LINK]?: URLSearchParams };
type LinkedParams = URLSearchParams & { [LINK]?: URL };

function searchParams(this: LinkedUrl): URLSearchParams {
  if (this[LINK]) return this[LINK];
  const params = new NativeParams(this.search);
  define(params, { [LINK]: this });
  define(this, { [LINK]: params });
  return params;
}

function updateUrlAfter(name: 'append' | 'delete' | 'set' | 'sort'): void {
  const change = NativeParams.prototype[name];
  NativeParams.prototype[name] = function (this: LinkedParams, ...args: unknown[]) {
    Reflect.apply(change, this, args);
    if (this[LINK]) setSearch.call(this[LINK], this.toString());
  };
}

function updateParamsAfter(name: 'href' | 'search'): void {
  const change = Object.getOwnPropertyDescriptor(URL.prototype, name)!.set!;
  Object.defineProperty(URL.prototype, name, {
    set(this: LinkedUrl, value: string) {
      change.call(this, value);
      const params = this[LINK];
      if (!params) return;
      for (const key of new Set(params.keys())) remove.call(params, key);
      for (const [key, item] of new NativeParams(this.search)) append.call(params, key, item);
    },
  });
}

export function completeEngineUrl(): void {
  CompleteParams.prototype = Object.assign(NativeParams.prototype, { constructor: CompleteParams });
  defineClasses({ URL, URLSearchParams: CompleteParams });
  define(URL, { parse: (url: string, base?: string) => URL.canParse(url, base) ? new URL(url, base) : null });
  Object.defineProperty(URL.prototype, 'searchParams', { get: searchParams, configurable: true });
  (['append', 'delete', 'set', 'sort'] as const).forEach(updateUrlAfter);
  (['href', 'search'] as const).forEach(updateParamsAfter);
}
