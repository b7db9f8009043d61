import type { Bytes, Data } from '../core/bytes';
import { ask, currentCall } from '../core/call';
import { deadlineOf, timeoutError } from '../core/deadline';
import type { HeaderPairs } from '../core/message';
import { isFirstRuntime, refuse } from '../core/runtime';
import { compute } from '../crypto/primitives';
import { bodies } from './body';
import { Request, type RequestOptions, signalOf } from './request';
import { fetchedResponse, type Response, type ResponseHead } from './response';

type Progress = ResponseHead & { pending?: number };

const CONDITIONS = ['if-match', 'if-modified-since', 'if-none-match', 'if-range', 'if-unmodified-since'];

/** These need the origin of a document. */
function refuseBrowserOptions({ mode, referrer, referrerPolicy }: Request): void {
  if (mode === 'same-origin') refuse('The mode "same-origin" is not supported: an app has no origin.');
  if (referrer && referrer !== 'about:client' && referrerPolicy !== 'no-referrer') {
    refuse('The option referrer is not supported. Set the header Referer.');
  }
}

/** The node has no cache, but the cache mode also addresses those on the way. */
function headersOf(request: Request): HeaderPairs {
  const pairs = bodies.headerPairs(request);
  if (isFirstRuntime) return pairs;
  const has = (name: string) => pairs.some(([given]) => given === name);
  const cache = request.cache === 'default' && CONDITIONS.some(has) ? 'no-store' : request.cache;
  const added: HeaderPairs = cache === 'no-cache' ? [['cache-control', 'max-age=0']]
    : cache === 'no-store' || cache === 'reload' ? [['pragma', 'no-cache'], ['cache-control', 'no-cache']] : [];
  return [...pairs, ...added.filter(([name]) => !has(name))];
}

/** Subresource Integrity: one digest of the strongest listed hash must match. */
function checkIntegrity(metadata: string, body: Bytes): void {
  const listed = [...metadata.matchAll(/(?:^|\s)sha(256|384|512)-([^\s?=]*)/gi)];
  if (listed.length === 0) return;
  const bits = Math.max(...listed.map(match => Number(match[1])));
  const digest = compute('digest', `SHA-${bits}`, body).toBase64({ omitPadding: true });
  if (!listed.some(match => match[2].replaceAll('-', '+').replaceAll('_', '/') === digest)) {
    throw new TypeError(`The response does not match the option integrity. It has sha${bits}-${digest}.`);
  }
}

/** A timer may abort the signal, so the host returns whenever one is due, while the request goes on. */
async function send(request: object, data: Data, signal?: AbortSignal) {
  const start = Date.now();
  // Evaluated when the host call's turn comes. The lower bound keeps an interval from using up the host calls.
  const untilTimer = () => {
    const ms = Math.max(currentCall.tasks.nextTimer - Date.now(), (Date.now() - start) >> 2, 1);
    return { waitMs: signal && !isFirstRuntime && ms < Infinity ? ms : undefined };
  };
  let response = await ask<Progress>({ op: 'fetch', ...request }, data, () => {
    signal?.throwIfAborted();
    return untilTimer();
  });
  while (response.head.pending) {
    response = await ask<Progress>(
      { op: 'fetch', resume: response.head.pending }, '', () => ({ ...untilTimer(), abort: signal?.aborted }));
  }
  if (!response.head.status) signal?.throwIfAborted();
  return response;
}

export async function fetch(input: unknown, init?: RequestOptions): Promise<Response> {
  const request = new Request(input, init);
  refuseBrowserOptions(request);
  const { method, url, redirect, integrity } = request;
  const content = bodies.read(request);
  const data = content instanceof Promise ? await content : content;
  const signal = signalOf(request);
  const deadline = deadlineOf(signal);
  const timeoutMs = deadline < Infinity ? Math.max(1, Math.ceil(deadline - Date.now())) : undefined;
  try {
    const { head, body } = await send({ method, url, redirect, timeoutMs, headers: headersOf(request) }, data, signal);
    if (integrity && !isFirstRuntime) checkIntegrity(integrity, body);
    return fetchedResponse(head, method === 'HEAD' && !isFirstRuntime ? undefined : body);
  } catch (error) {
    throw timeoutMs && (error as { code?: string })?.code === 'TimedOut' ? timeoutError() : error;
  }
}
