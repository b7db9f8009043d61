// Parts share no module state with the prelude, so the answer is kept on the global object.
const KEY = Symbol.for('quil.isFirstRuntime');

// The host links the engine's own cryptography only for runtime 1.
if (!(KEY in globalThis)) Object.defineProperty(globalThis, KEY, { value: 'crypto' in globalThis });

/** Such a version must keep computing the same values, and must not meet a new error. */
export const isFirstRuntime: boolean = Reflect.get(globalThis, KEY);

let hasWarned = false;

/** Throws for something that runtime 1 ignored. There it returns, and only the first case is logged. */
export function refuse(message: string): void {
  if (!isFirstRuntime) throw new TypeError(message);
  if (hasWarned) return;
  hasWarned = true;
  console.warn(`Runtime 2 will refuse this: ${message}`);
}
