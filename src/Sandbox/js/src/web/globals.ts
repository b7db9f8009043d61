import { define, defineClasses, defineLazily } from '../core/define';
import { part } from '../core/host';
import { log } from '../core/log';
import { Blob, File } from './blob';
import { console } from './console';
import { explainMissingJwk } from './crypto';
import { fetch } from './fetch';
import { FormData } from './form-data';
import { warnAboutLocales } from './locale';
import { installRandomness } from './random';
import { Request } from './request';
import { Response } from './response';
import { timers } from './timers';
import { completeUrlAndHeaders } from './url';

export function installGlobals(): void {
  // The prelude's frames count toward this limit, although they are not shown.
  Reflect.set(Error, 'stackTraceLimit', 20);
  completeUrlAndHeaders();
  installRandomness();
  explainMissingJwk();
  warnAboutLocales();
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
