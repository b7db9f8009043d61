import objectInspect from 'object-inspect';

/** Web objects keep their state in private fields, so they would be shown as empty. */
function visibleState(value: unknown): unknown {
  if (value instanceof URL) return value.href;
  if (value instanceof Headers || value instanceof URLSearchParams || value instanceof FormData) return [...value];
  if (value instanceof Request) return { method: value.method, url: value.url };
  if (value instanceof Response) return { status: value.status, url: value.url };
  if (value instanceof Blob) return { size: value.size, type: value.type };
  if (ArrayBuffer.isView(value) || value instanceof ArrayBuffer) return { byteLength: value.byteLength };
  return undefined;
}

export function inspect(value: unknown): string {
  const state = visibleState(value);
  // A custom inspect method is not called, since an actor's stub appears to have every method.
  if (state === undefined) return objectInspect(value, { customInspect: false });
  return `${value!.constructor.name} ${objectInspect(state)}`;
}
