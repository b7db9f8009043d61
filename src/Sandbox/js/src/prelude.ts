// The entry point: installs the web APIs and routes the host's events.
import { load, type LoadEvent, usesLambda } from './app/app';
import { requireFile, resolve, source } from './app/modules';
import { strip, type StripEvent } from './app/strip';
import type { Bytes } from './core/bytes';
import { beginCall, currentCall } from './core/call';
import { host } from './core/host';
import { jsonOutput, type Output, parseJson, parseMessage } from './core/message';
import { type ActorEvent, serveActor } from './events/actor';
import { type HttpEvent, serveHttp } from './events/http';
import { type MapEvent, type ReduceEvent, serveMap, serveReduce } from './events/job';
import { type QueueEvent, serveQueue } from './events/queue';
import { type ScheduledEvent, serveScheduled } from './events/scheduled';
import { serveLambdaHttp } from './lambda/http';
import { invoke, invokeQueued } from './lambda/invoke';
import { serveLambdaQueue, serveLambdaScheduled } from './lambda/triggers';
import { installGlobals } from './web/globals';

type HostEvent = HttpEvent | QueueEvent | ScheduledEvent | ActorEvent | MapEvent | ReduceEvent | LoadEvent | StripEvent
  | { kind: 'invoke'; queued?: boolean } | { kind: 'warm-up'; url: string };

async function warmUp(url: string): Promise<Output> {
  await serve({ kind: 'http', method: 'GET', url, headers: [] }, new Uint8Array());
  return { head: {} };
}

function serve(event: HostEvent, body: Bytes): Output | Promise<Output> {
  switch (event.kind) {
    case 'http': return usesLambda('fetch') ? serveLambdaHttp(event, body) : serveHttp(event, body);
    case 'queue': return usesLambda('queue') ? serveLambdaQueue(event) : serveQueue(event);
    case 'scheduled': return usesLambda('scheduled') ? serveLambdaScheduled(event) : serveScheduled(event);
    case 'invoke':
      return (event.queued ? invokeQueued : invoke)(body.length > 0 ? parseJson(body) : {}).then(jsonOutput);
    case 'actor': return serveActor(event, body);
    case 'map': return serveMap(event, body);
    case 'reduce': return serveReduce(event);
    case 'load': return load(event);
    case 'warm-up': return warmUp(event.url);
    case 'strip': return strip(event, body);
  }
}

function dispatch(): void {
  const { head, body } = parseMessage<HostEvent>(host.event());
  const call = beginCall(head.kind);
  try {
    const result = serve(head, body);
    if (result instanceof Promise) result.then(output => call.succeed(output), error => call.fail(error));
    else call.succeed(result);
  } catch (error) {
    call.fail(error);
  }
}

installGlobals();
Object.defineProperty(globalThis, '__quil', {
  value: Object.freeze({
    dispatch, resolve, source,
    require: requireFile,
    idle: () => currentCall.step(),
    rejected: (promise: unknown, reason: unknown, isHandled: boolean) =>
      currentCall.trackRejection(promise, reason, isHandled),
  }),
});
