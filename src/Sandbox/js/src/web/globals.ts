import { define, defineClasses, defineLazily } from '../core/define';
import { part } from '../core/host';
import { log } from '../core/log';
import { isFirstRuntime } from '../core/runtime';
import { Crypto } from '../crypto/crypto';
import { CryptoKey } from '../crypto/key';
import { SubtleCrypto } from '../crypto/subtle';
import { guardEngineCrypto } from '../first-runtime/crypto';
import { completeEngineUrl } from '../first-runtime/url';
import { Blob, File } from './blob';
import { structuredClone } from './clone';
import { console } from './console';
import { completeEncoding } from './encoding';
import { fetch } from './fetch';
import { FormData } from './form-data';
import { completeHeaders } from './headers';
import { refuseLocales } from './locale';
import { random } from './random';
import { Request } from './request';
import { Response } from './response';
import { timers } from './timers';
import { completeUrl } from './url';

export function installGlobals(): void {
  // The prelude's frames count toward this limit, although they are not shown.
  Reflect.set(Error, 'stackTraceLimit', 20);
  if (isFirstRuntime) {
    completeEngineUrl();
    guardEngineCrypto();
  } else {
    completeUrl();
    completeEncoding();
    defineClasses({ Crypto, CryptoKey, SubtleCrypto });
    define(globalThis, { crypto: new Crypto(), structuredClone });
  }
  completeHeaders();
  Math.random = random;
  refuseLocales();
  defineClasses({ Blob, File, FormData, Request, Response });
  define(globalThis, {
    ...timers, console, fetch,
    self: globalThis,
    navigator: { userAgent: 'QuilActors' },
    reportError: (error: unknown) => log('Uncaught', error),
  });
  defineLazily(() => part('events'), ['AbortController', 'AbortSignal', 'CustomEvent', 'Event', 'EventTarget']);
  defineLazily(() => part('streams'), [
    'ByteLengthQueuingStrategy', 'CountQueuingStrategy', 'ReadableByteStreamController', 'ReadableStream',
    'ReadableStreamBYOBReader', 'ReadableStreamBYOBRequest', 'ReadableStreamDefaultController',
    'ReadableStreamDefaultReader', 'TextDecoderStream', 'TextEncoderStream', 'TransformStream',
    'TransformStreamDefaultController', 'WritableStream', 'WritableStreamDefaultController',
    'WritableStreamDefaultWriter',
  ]);
}
