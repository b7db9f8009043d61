/** Defines properties as the built-in ones are: writable, configurable and not enumerable. */
export function define(target: object, properties: Record<PropertyKey, unknown>): void {
  for (const key of Reflect.ownKeys(properties)) {
    Object.defineProperty(target, key, { value: properties[key], writable: true, configurable: true });
  }
}

/** Makes classes global, under their standard names rather than those that the bundler chose. */
export function defineClasses(classes: Record<string, { prototype: object }>): void {
  for (const [name, type] of Object.entries(classes)) {
    Object.defineProperty(type, 'name', { value: name });
    define(type.prototype, { [Symbol.toStringTag]: name });
  }
  define(globalThis, classes);
}

/** Defines globals that are loaded when one of them is first read. */
export function defineLazily<T>(load: () => T, names: (keyof T & string)[]): void {
  let isLoading = false;
  function get(name: keyof T): unknown {
    // Polyfills look for a native implementation while they load.
    if (isLoading) return undefined;
    isLoading = true;
    try {
      return load()[name];
    } finally {
      isLoading = false;
    }
  }
  for (const name of names) {
    Object.defineProperty(globalThis, name, {
      get: () => get(name), set(value) { define(globalThis, { [name]: value }); }, configurable: true,
    });
  }
}
