import { ask } from '../core/call';
import { deadlineOf, timeoutError } from '../core/deadline';
import { bodies } from './body';
import { Request, type RequestOptions, signalOf } from './request';
import { fetchedResponse, type Response, type ResponseHead } from './response';

export async function fetch(input: unknown, init?: RequestOptions): Promise<Response> {
  const request = new Request(input, init);
  const { method, url, redirect } = request;
  const content = bodies.read(request);
  const data = content instanceof Promise ? await content : content;
  const signal = signalOf(request);
  const deadline = deadlineOf(signal);
  const timeoutMs = deadline < Infinity ? Math.max(1, Math.ceil(deadline - Date.now())) : undefined;
  try {
    const { head, body } = await ask<ResponseHead>(
      { op: 'fetch', method, url, redirect, timeoutMs, headers: bodies.headerPairs(request) }, data, signal);
    return fetchedResponse(head, body);
  } catch (error) {
    throw timeoutMs && (error as { code?: string })?.code === 'TimedOut' ? timeoutError() : error;
  }
}
