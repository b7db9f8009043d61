import { tagOf } from '../core/idl';
import { compute, requireRandomness } from './primitives';
import { SubtleCrypto } from './subtle';

const RANDOM_BYTES_MAX = 65_536;

const subtle = new SubtleCrypto();

export class Crypto {
  get subtle() { return subtle; }

  getRandomValues<T>(array: T): T {
    requireRandomness('getRandomValues');
    if (!ArrayBuffer.isView(array)) throw new TypeError(`getRandomValues needs a typed array, not ${tagOf(array)}.`);
    if (array instanceof DataView || tagOf(array).startsWith('Float')) {
      throw new DOMException(`getRandomValues needs an array of integers, not a ${tagOf(array)}.`, 'TypeMismatchError');
    }
    if (array.byteLength > RANDOM_BYTES_MAX) {
      throw new DOMException(`getRandomValues fills at most ${RANDOM_BYTES_MAX} bytes.`, 'QuotaExceededError');
    }
    new Uint8Array(array.buffer, array.byteOffset).set(compute('random', array.byteLength));
    return array;
  }

  randomUUID(): string {
    requireRandomness('randomUUID');
    const bytes = compute('random', 16);
    bytes[6] = bytes[6] & 0x0f | 0x40;
    bytes[8] = bytes[8] & 0x3f | 0x80;
    const hex = bytes.toHex();
    return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
  }
}
