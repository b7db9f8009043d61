import { toBytes, toData } from '../core/bytes';
import { ask } from '../core/call';
import { refuse } from '../core/runtime';
import { accept } from './options';

function cipherOptions(given: Quil.KeyOptions | undefined, op: string): Quil.KeyOptions {
  const options = accept(given, op, 'algorithm', 'context');
  // JSON would drop the pair, and the ciphertext would not be bound to it.
  const missing = Object.entries(options.context ?? {}).find(([, value]) => value === undefined || value === null);
  if (missing) refuse(`The value of context.${missing[0]} must be a string, not ${missing[1]}.`);
  return options;
}

const signatureOptions = (given: Quil.KeyOptions | undefined, op: string) => accept(given, op, 'algorithm');

export function key(binding: string): Quil.Key {
  const operation = (op: string, read: typeof cipherOptions) => async (data: unknown, options?: Quil.KeyOptions) =>
    (await ask({ ...read(options, op), op, binding }, toData(data, 'The data'))).body.slice();

  return {
    encrypt: operation('key.encrypt', cipherOptions),
    decrypt: operation('key.decrypt', cipherOptions),
    sign: operation('key.sign', signatureOptions),

    async verify(data, signature, given) {
      const options = signatureOptions(given, 'key.verify');
      const encoded = toBytes(toData(signature, 'The signature')).toBase64();
      const { head } = await ask<{ valid: boolean }>(
        { ...options, op: 'key.verify', binding, signature: encoded }, toData(data, 'The data'));
      return head.valid;
    },
  };
}
