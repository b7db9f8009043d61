import { type Bytes, decodeSource } from '../core/bytes';
import { locate } from '../core/errors';
import { part } from '../core/host';
import type { Output } from '../core/message';

export interface StripEvent {
  kind: 'strip';
  path: string;
}

export function strip({ path }: StripEvent, source: Bytes): Output {
  try {
    return { head: {}, body: part('typescript').stripTypes(decodeSource(source)) };
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    error.message = error.message.replace(/ \(\d+:\d+\)$/, '');
    throw locate(error, path, Reflect.get(error, 'loc')?.line ?? 1);
  }
}
