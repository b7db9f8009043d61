import { define } from '../core/define';

/** The engine reports a JSON Web Key as invalid data, which suggests that the key is at fault. */
export function explainMissingJwk(): void {
  for (const name of ['importKey', 'exportKey'] as const) {
    const original = crypto.subtle[name];
    define(Object.getPrototypeOf(crypto.subtle), {
      async [name](...args: unknown[]) {
        if (args[0] !== 'jwk') return Reflect.apply(original, crypto.subtle, args);
        throw new DOMException('The key format "jwk" is not supported. Use raw, spki or pkcs8.', 'NotSupportedError');
      },
    });
  }
}
