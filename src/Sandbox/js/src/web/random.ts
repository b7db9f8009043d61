// All instances start from one memory image, so no random state may come from that image.
import { currentCall, requireHandler } from '../core/call';
import { define } from '../core/define';

const engineRandom = Math.random;
const getRandomValues = crypto.getRandomValues.bind(crypto);
let seededFor: unknown;
let a = 0, b = 0, c = 0, counter = 0;

/** The sfc32 generator. */
function next(): number {
  const result = (a + b + counter) | 0;
  counter = (counter + 1) | 0;
  a = b ^ (b >>> 9);
  b = (c + (c << 3)) | 0;
  c = (((c << 21) | (c >>> 11)) + result) | 0;
  return result;
}

function random(): number {
  if (seededFor !== currentCall) {
    if (currentCall.isSetup) return engineRandom();
    [a, b, c, counter] = getRandomValues(new Int32Array(4));
    seededFor = currentCall;
  }
  return ((next() >>> 5) * 2 ** 26 + (next() >>> 6)) / 2 ** 53;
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

export function installRandomness(): void {
  Math.random = random;
  refuseDuringSetup(crypto, 'getRandomValues');
  refuseDuringSetup(crypto, 'randomUUID');
  refuseDuringSetup(crypto.subtle, 'generateKey');
  refuseDuringSetup(crypto.subtle, 'sign', args => isRandomized(args[0]));
  refuseDuringSetup(crypto.subtle, 'encrypt', args => isRandomized(args[0]));
  refuseDuringSetup(crypto.subtle, 'wrapKey', args => isRandomized(args[3]));
}
