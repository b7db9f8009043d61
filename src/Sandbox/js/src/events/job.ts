import { app, handlerOf } from '../app/app';
import { BucketObjectBody, type ObjectHead } from '../bindings/bucket-object';
import type { Bytes } from '../core/bytes';
import { ask } from '../core/call';
import { type Output, parseJson, toJson } from '../core/message';

export interface MapEvent extends ObjectHead {
  kind: 'map';
  round: number;
  previous?: unknown;
}

export interface ReduceEvent {
  kind: 'reduce';
  round: number;
  count: number;
  previous?: unknown;
}

async function run({ kind, round, previous }: MapEvent | ReduceEvent, input: unknown): Promise<Output> {
  const result = await handlerOf(kind)(input, previous, app.env, { round });
  return { head: {}, body: toJson(result ?? null, `The result of ${kind}`) };
}

export const serveMap = (event: MapEvent, body: Bytes) => run(event, new BucketObjectBody(event, body));

export async function serveReduce(event: ReduceEvent): Promise<Output> {
  const results: unknown[] = [];
  while (results.length < event.count) {
    const page = await ask({ op: 'job.results', from: results.length });
    for (const result of parseJson<unknown[]>(page.body)) results.push(result);
  }
  return run(event, results);
}
