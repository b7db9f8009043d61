import { app, handlerOf } from '../app/app';
import { log } from '../core/log';
import type { Output } from '../core/message';

export interface QueueMessage {
  id: string;
  body: string;
  timestamp: number;
  attempts: number;
  source: Quil.Message['source'];
  groupId?: string;
  md5?: string;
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

type Decision = 'ack' | 'retry';

function toMessage(message: QueueMessage, decisions: Map<string, Decision>): Quil.Message {
  const { id, attempts, source, groupId, topic, attributes } = message;
  const decide = (decision: Decision) => { decisions.set(id, decisions.get(id) ?? decision); };
  return {
    id, attempts, source, groupId, topic, attributes,
    body: parseBody(message),
    text: message.body,
    timestamp: new Date(message.timestamp),
    ack: () => decide('ack'),
    retry: () => decide('retry'),
  };
}

/** As in Workers, the first decision about a message counts, and it overrides one about the batch. */
export async function serveQueue({ queue, messages }: QueueEvent): Promise<Output> {
  const decisions = new Map<string, Decision>();
  let fallback: Decision | undefined;
  const failed = () => messages.map(({ id }) => id).filter(id => (decisions.get(id) ?? fallback) === 'retry');
  const batch: Quil.Batch = {
    queue,
    messages: messages.map(message => toMessage(message, decisions)),
    ackAll() { fallback ??= 'ack'; },
    retryAll() { fallback ??= 'retry'; },
  };
  // Work in the background can still decide about messages, so the output waits for it.
  const background: Promise<unknown>[] = [];
  const context = { waitUntil: (promise: Promise<unknown>) => { background.push(promise); } };
  try {
    await handlerOf('queue')(batch, app.env, context);
    for (const promise of background) await promise;
  } catch (error) {
    batch.retryAll();
    if (failed().length === messages.length) throw error;
    log('Uncaught', error);
  }
  return { head: { retry: failed() } };
}
