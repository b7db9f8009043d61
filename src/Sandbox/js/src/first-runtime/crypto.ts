// The engine's own crypto.subtle. It ignores some parameters, on which stored hashes and ciphertexts may depend.
import { currentCall, requireHandler } from '../core/call';
import { define } from '../core/define';

/** The engine reports a JSON Web Key as invalid data, which suggests that the key is at fault. */
function explainMissingJwk(): void {
  for (const name of ['importKey', 'exportKey'] as const) {
    const original = crypto.subtle[name];
    define(Object.getPrototypeOf(crypto.subtle), {
      async [name](...args: unknown[]) {
        if (args[0] !== 'jwk') return Reflect.apply(original, crypto.subtle, args);
        throw new DOMException('The key format "jwk" is not supported. It needs runtime 2.', 'NotSupportedError');
      },
    });
  }
}

function refuseDuringSetup(owner: object, name: string, isRandom: (args: unknown[]) => boolean = () => true): void {
  const original = Reflect.get(owner, name);
  define(Object.getPrototypeOf(owner), {
    [name](...args: unknown[]) {
      if (currentCall.isSetup && isRandom(args)) requireHandler(`Secure randomness (${name})`);
      return Reflect.apply(original, owner, args);
    },
  });
}

const isRandomized = (algorithm: unknown) =>
  /^(ECDSA|RSA-PSS|RSA-OAEP)$/i.test(String((algorithm as Algorithm)?.name ?? algorithm));

export function guardEngineCrypto(): void {
  explainMissingJwk();
  refuseDuringSetup(crypto, 'getRandomValues');
  refuseDuringSetup(crypto, 'randomUUID');
  refuseDuringSetup(crypto.subtle, 'generateKey');
  refuseDuringSetup(crypto.subtle, 'sign', args => isRandomized(args[0]));
  refuseDuringSetup(crypto.subtle, 'encrypt', args => isRandomized(args[0]));
  refuseDuringSetup(crypto.subtle, 'wrapKey', args => isRandomized(args[3]));
}
