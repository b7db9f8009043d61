import { copyOf, isBinary } from '../core/bytes';
import { ask } from '../core/call';
import { toJson } from '../core/message';

const MESSAGES_PER_CALL = 10;

function toMessage(body: unknown, options: Quil.SendOptions = {}) {
  const { contentType = 'json', delaySeconds, groupId, deduplicationId } = options;
  if (contentType !== 'json' && contentType !== 'text') {
    throw new TypeError(`The contentType "${contentType}" is not supported. Use "json" or "text".`);
  }
  if (isBinary(body)) throw new TypeError('A message must be JSON or text. Encode bytes with toBase64().');
  const text = contentType === 'text' ? String(body) : toJson(body, 'A message');
  return { body: text, delaySeconds, groupId, deduplicationId };
}

export const queue = (binding: string): Quil.Queue => ({
  async send(body, options) {
    await ask({ op: 'queue.send', binding, messages: [toMessage(body, options)] });
  },

  async sendBatch(batch, options) {
    const messages = [...batch].map(message => toMessage(message.body, { ...options, ...message }));
    while (messages.length > 0) {
      await ask({ op: 'queue.send', binding, messages: messages.splice(0, MESSAGES_PER_CALL) });
    }
  },
});

function toPayload(value: unknown) {
  if (isBinary(value)) return copyOf(value);
  return typeof value === 'string' ? value : toJson(value, 'A payload');
}

export const topic = (binding: string): Quil.Topic => ({
  async publish(payload, options = {}) {
    if (typeof options !== 'object') throw new TypeError('The payload comes first: publish(payload, { topic }).');
    await ask({ ...options, op: 'topic.publish', binding }, toPayload(payload));
  },
});
