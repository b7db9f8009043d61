import { app, handlerOf } from '../app/app';
import { currentCall } from '../core/call';
import { log } from '../core/log';
import type { Output } from '../core/message';
import { refuse } from '../core/runtime';
import { completionOf, failuresIn } from './completion';

export interface QueueMessage {
  id: string;
  body: string;
  timestamp: number;
  attempts: number;
  source: Quil.Message['source'];
  groupId?: string;
  md5?: string;
  sqs?: { receiptHandle: string; md5OfMessageAttributes?: string; attributes: Record<string, string> };
  attributes?: Quil.Message['attributes'];
  topic?: string;
  base64?: boolean;
}

export interface QueueEvent {
  kind: 'queue';
  queue: string;
  arn: string;
  messages: QueueMessage[];
}

/** Any client can send to a queue or a topic, so a body need not be JSON. */
export function parseBody({ body, base64 }: QueueMessage): unknown {
  if (base64) return Uint8Array.fromBase64(body);
  try {
    return JSON.parse(body);
  } catch {
    return body;
  }
}

const DELAY_SECONDS_MAX = 86_400;

type Decision = 'ack' | Quil.RetryOptions;

function toRetry(options?: Quil.RetryOptions): Decision {
  const delaySeconds = options?.delaySeconds ?? undefined;
  if (delaySeconds === undefined) return {};
  if (delaySeconds >= 0 && delaySeconds <= DELAY_SECONDS_MAX) return { delaySeconds: Math.ceil(delaySeconds) };
  refuse(`delaySeconds must be from 0 to ${DELAY_SECONDS_MAX}, not ${delaySeconds}.`);
  return {};
}

function toMessage(message: QueueMessage, decisions: Map<string, Decision>): Quil.Message {
  const { id, attempts, source, groupId, topic, attributes } = message;
  const decide = (decision: Decision) => { decisions.set(id, decisions.get(id) ?? decision); };
  return {
    id, attempts, source, groupId, topic, attributes,
    body: parseBody(message),
    text: message.body,
    timestamp: new Date(message.timestamp),
    ack: () => decide('ack'),
    retry: options => decide(toRetry(options)),
  };
}

/** As in Workers, the first decision about a message counts, and it overrides one about the batch. */
export async function serveQueue({ queue, messages }: QueueEvent): Promise<Output> {
  const decisions = new Map<string, Decision>();
  let fallback: Decision | undefined;
  const decisionOf = (id: string) => decisions.get(id) ?? fallback ?? 'ack';
  const failed = () => messages.map(({ id }) => id).filter(id => decisionOf(id) !== 'ack');
  const delays = () => failed().map(id => [id, (decisionOf(id) as Quil.RetryOptions).delaySeconds])
    .filter(([, seconds]) => seconds !== undefined);
  const batch: Quil.Batch = {
    queue,
    messages: messages.map(message => toMessage(message, decisions)),
    ackAll() { fallback ??= 'ack'; },
    retryAll(options) { fallback ??= toRetry(options); },
  };
  // Work in the background can still decide about messages, so the output waits for it.
  const background: Promise<unknown>[] = [];
  const context = { waitUntil: (promise: Promise<unknown>) => { background.push(promise); } };
  try {
    const result = await completionOf(handlerOf('queue')(batch, app.env, context));
    for (const id of failuresIn(result, messages)) decisions.set(id, decisions.get(id) ?? {});
    do {
      while (background.length > 0) await background.shift();
      await currentCall.confirm();
    } while (background.length > 0);
  } catch (error) {
    batch.retryAll();
    if (failed().length === messages.length && delays().length === 0) throw error;
    log('Uncaught', error);
  }
  return { head: { retry: failed(), delays: delays().length > 0 ? Object.fromEntries(delays()) : undefined } };
}
