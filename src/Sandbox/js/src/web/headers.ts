import { defineClasses } from '../core/define';
import { toPairs } from '../core/idl';
import { isFirstRuntime } from '../core/runtime';

const NativeHeaders = Headers;

/** The native constructor ignores iterables other than arrays, and takes a string for a pair. */
function CompleteHeaders(init?: object): Headers {
  if (init && !(init instanceof NativeHeaders) && Symbol.iterator in init) {
    init = isFirstRuntime ? [...init as Iterable<unknown>] : toPairs(init, 'A header');
  }
  return Reflect.construct(NativeHeaders, [init], new.target);
}

export function completeHeaders(): void {
  CompleteHeaders.prototype = Object.assign(NativeHeaders.prototype, { constructor: CompleteHeaders });
  defineClasses({ Headers: CompleteHeaders });
}
