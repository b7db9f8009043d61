// The functions that the host provides. README.md specifies them.

interface Parts {
  encodings: typeof import('../parts/encodings');
  events: typeof import('../parts/events');
  inspect: typeof import('../parts/inspect');
  multipart: typeof import('../parts/multipart');
  streams: typeof import('../parts/streams');
  typescript: typeof import('../parts/typescript');
}

export type HostBody = string | ArrayBuffer;

/** Removes a host function from the app's globals. */
function take<T>(name: string): T {
  const value = Reflect.get(globalThis, name);
  Reflect.deleteProperty(globalThis, name);
  return value;
}

export const host = {
  event: take<() => Uint8Array<ArrayBuffer>>('__event'),
  ask: take<(head: string, body: HostBody) => Uint8Array<ArrayBuffer>>('__ask'),
  reply: take<(head: string, body: HostBody) => void>('__reply'),
  early: take<(head: string, body: HostBody) => void>('__early'),
  done: take<() => void>('__done'),
  log: take<(text: string) => void>('__log'),
  file: take<(path: string) => Uint8Array<ArrayBuffer> | undefined>('__file'),
  evaluate: take<(source: string, path: string) => unknown>('__eval'),
  crypto: take<(...args: HostBody[]) => Uint8Array<ArrayBuffer> | string>('__crypto'),
};

const loadPart = take<<Name extends keyof Parts>(name: Name) => Parts[Name]>('__part');
const parts: Partial<Parts> = {};

/** Loads a separate bundle on first use, so that apps which do not need it do not pay for its memory. */
export function part<Name extends keyof Parts>(name: Name): Parts[Name] {
  return parts[name] ??= loadPart(name);
}
