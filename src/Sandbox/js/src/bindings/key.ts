import { toBytes, toData } from '../core/bytes';
import { ask } from '../core/call';

export function key(binding: string): Quil.Key {
  const operation = (op: string) => async (data: unknown, options?: Quil.KeyOptions) =>
    (await ask({ ...options, op, binding }, toData(data, 'The data'))).body.slice();

  return {
    encrypt: operation('key.encrypt'),
    decrypt: operation('key.decrypt'),
    sign: operation('key.sign'),

    async verify(data, signature, options) {
      const encoded = toBytes(toData(signature, 'The signature')).toBase64();
      const { head } = await ask<{ valid: boolean }>(
        { ...options, op: 'key.verify', binding, signature: encoded }, toData(data, 'The data'));
      return head.valid;
    },
  };
}
