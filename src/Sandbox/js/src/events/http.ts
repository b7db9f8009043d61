import { app, createContext } from '../app/app';
import type { Bytes } from '../core/bytes';
import { BadAnswer } from '../core/errors';
import type { Output } from '../core/message';
import { bodies } from '../web/body';
import { incomingRequest, type RequestHead } from '../web/request';
import { Response } from '../web/response';

export interface HttpEvent extends RequestHead {
  kind: 'http';
  clientIp?: string;
}

function toOutput(response: unknown): Output | Promise<Output> {
  if (!(response instanceof Response)) {
    throw new BadAnswer(`fetch must return a Response, not ${response === null ? 'null' : typeof response}.`);
  }
  const head = { status: response.status, headers: bodies.headerPairs(response) };
  const body = bodies.read(response);
  return body instanceof Promise ? body.then(data => ({ head, body: data })) : { head, body };
}

/** Creates no promise for a synchronous handler, since each promise job is a call from the host. */
export function serveHttp(event: HttpEvent, body: Bytes): Output | Promise<Output> {
  const { fetch } = app.handlers;
  if (!fetch) return { head: { status: 404 } };
  const context = createContext();
  context.clientIp = event.clientIp;
  const result = fetch(incomingRequest(event, body), app.env, context);
  return result instanceof Response ? toOutput(result) : Promise.resolve(result).then(toOutput);
}
