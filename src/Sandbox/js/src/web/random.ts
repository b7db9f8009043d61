// All instances start from one memory image, so no random state may come from that image.
import { currentCall } from '../core/call';
import { isFirstRuntime } from '../core/runtime';
import { Crypto } from '../crypto/crypto';

const engineRandom = Math.random;
const source = isFirstRuntime ? crypto as Pick<Crypto, 'getRandomValues'> : new Crypto();
const getRandomValues = source.getRandomValues.bind(source);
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

export function random(): number {
  if (seededFor !== currentCall) {
    if (currentCall.isSetup) return engineRandom();
    [a, b, c, counter] = getRandomValues(new Int32Array(4));
    seededFor = currentCall;
  }
  return ((next() >>> 5) * 2 ** 26 + (next() >>> 6)) / 2 ** 53;
}
