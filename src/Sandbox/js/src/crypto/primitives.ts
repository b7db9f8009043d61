import { type Bytes, type Data, toBuffer } from '../core/bytes';
import { requireHandler } from '../core/call';
import { host } from '../core/host';

export const EMPTY = new Uint8Array();

export const dataError = (message: string) => new DOMException(message, 'DataError');
export const accessError = (message: string) => new DOMException(message, 'InvalidAccessError');
export const operationError = (message: string) => new DOMException(message, 'OperationError');

function run(args: (Data | number)[], toError: (message: string) => Error): Bytes {
  const result = host.crypto(...args.map(value => typeof value === 'object' ? toBuffer(value) : `${value}`));
  if (typeof result === 'string') throw toError(result);
  return result;
}

/** Runs the host's operation that the first argument names. */
export const compute = (...args: (Data | number)[]) => run(args, operationError);

/** The same for an import, where a failure means that the key is invalid. */
export const validate = (...args: (Data | number)[]) => run(args, dataError);

export const holds = (...args: (Data | number)[]) => compute(...args)[0] === 1;

/** All instances start from one memory image, so nothing in that image may be random. */
export const requireRandomness = (use: string) => requireHandler(`Secure randomness (${use})`);

/** The first bits of a secret. The rest of the last byte is zero. */
export function truncate(bytes: Bytes, bits: number): Bytes {
  if (bits > bytes.length * 8) throw operationError(`The length must be at most ${bytes.length * 8}, not ${bits}.`);
  const result = bytes.slice(0, Math.ceil(bits / 8));
  if (bits % 8) result[result.length - 1] &= 0xff00 >> bits % 8;
  return result;
}
