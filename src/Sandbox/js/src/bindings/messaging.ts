import { copyOf, isBinary } from '../core/bytes';
import { ask } from '../core/call';
import { toJson } from '../core/message';
import { isFirstRuntime, refuse } from '../core/runtime';
import { accept } from './options';

const MESSAGES_PER_CALL = 10;
const SEND_OPTIONS = ['contentType', 'delaySeconds', 'groupId', 'deduplicationId'];

function toMessage(body: unknown, options: Quil.SendOptions, defaults: Quil.SendOptions = {}) {
  const own = Object.entries(options).filter(([, value]) => value !== undefined || isFirstRuntime);
  const { contentType = 'json', delaySeconds, groupId, deduplicationId } = { ...defaults, ...Object.fromEntries(own) };
  if (contentType !== 'json' && contentType !== 'text') {
    throw new TypeError(`The contentType "${contentType}" is not supported. Use "json" or "text".`);
  }
  if (isBinary(body)) throw new TypeError('A message must be JSON or text. Encode bytes with toBase64().');
  if (contentType === 'text' && (body === undefined || typeof body === 'object')) {
    refuse(`A message with the contentType "text" must be a string, not ${typeof body}.`);
  }
  const text = contentType === 'text' ? String(body) : toJson(body, 'A message');
  return { body: text, delaySeconds, groupId, deduplicationId };
}

export const queue = (binding: string): Quil.Queue => ({
  async send(body, options) {
    await ask({ op: 'queue.send', binding, messages: [toMessage(body, accept(options, 'send', ...SEND_OPTIONS))] });
  },

  async sendBatch(batch, options) {
    const defaults = accept(options, 'sendBatch', ...SEND_OPTIONS);
    // A received message can be forwarded as it is. Its other fields are not options.
    const messages = [...batch].map(message => toMessage(
      message.body, Object(message).ack ? message : accept(message, 'a message', 'body', ...SEND_OPTIONS), defaults));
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
    const accepted = accept(options, 'publish', 'topic', 'qos', 'retain');
    await ask({ ...accepted, op: 'topic.publish', binding }, toPayload(payload));
  },
});
