import { type Bytes, fromUtf8, utf8, zeros } from '../core/bytes.js';
import { DataType, inlineBytesMax } from '../core/entry.js';
import { check, SpaceError } from '../core/errors.js';
import { nextOf } from '../core/state.js';
import { expiredEnd, hasExpired, hides } from '../core/time.js';
import { floorOf, type Head, type Item, keepOf } from './archive.js';
import { PrivateSpace } from './space.js';
import type { Draft } from './writer.js';

export interface Message {
  readonly position: number;
  /** The author's name. A later member can get the name of a removed one. */
  readonly from: string;
  readonly isOwn: boolean;
  /** By the author's clock, or the relay's if that was later. */
  readonly time: Date;
  /** Missing if the message was sent as bytes. */
  readonly text: string | undefined;
  readonly bytes: Bytes;
}

export class PrivateChat extends PrivateSpace {
  /** Returns the message's position. */
  async send(message: string | Bytes): Promise<number> {
    const isText = typeof message === 'string';
    const data = { type: isText ? DataType.text : DataType.bytes, content: isText ? utf8(message) : message };
    check(data.content.length <= inlineBytesMax, 'too-large', 'A message has at most 64 KiB. Split it.');
    return await this.#append(async head => ({ ...data, floor: await this.#floor(head) })) as number;
  }

  override async sync(): Promise<void> {
    await super.sync();
    await this.#trim();
  }

  /** The messages that this device has, from a position on. It sends no request. */
  async read(options: { from?: number } = {}): Promise<Message[]> {
    const messages: Message[] = [];
    const head = await this.log.archive.head();
    for await (const message of this.#messages(head, options.from ?? 0)) messages.push(message);
    return messages;
  }

  /** Yields the messages from a position on, and then each new one, until the signal aborts or the client closes. */
  async *follow(options: { from?: number; signal?: AbortSignal } = {}): AsyncGenerator<Message, void> {
    let from = options.from ?? 0;
    for await (const head of this.heads(options.signal)) {
      yield* this.#messages(head, from);
      from = Math.max(from, nextOf(head.state));
      await this.#trim();
    }
  }

  async *#messages(head: Head, from: number): AsyncGenerator<Message> {
    const [{ now }, keep] = [this.log.context.relay, keepOf(head)];
    const isHidden = (item: Item) => keep > 0
      && (hides(now, item, keep) || (item.position < floorOf(head) && hasExpired(now, item, keep) === undefined));
    for await (const item of this.log.archive.history(head, from)) {
      if (!item.isData || item.type === DataType.trim || isHidden(item)) continue;
      const message = this.#message(item, head.state.self);
      if (message) yield message;
    }
  }

  #message({ position, author, authorName, time, type, content }: Item, self: number): Message | undefined {
    try {
      check(type === DataType.text || type === DataType.bytes, 'malformed', `The type ${type} is unknown.`);
      check(content.length <= inlineBytesMax, 'malformed', 'It has more than 64 KiB.');
      const text = type === DataType.text ? fromUtf8(content) : undefined;
      return { position, from: authorName, isOwn: author === self, time: new Date(time), text, bytes: content.slice() };
    } catch (error) {
      if (!(error instanceof SpaceError)) throw error;
      this.log.context.environment.notice(`Entry ${position} of '${this.name}' is skipped. ${error.message}`);
      return undefined;
    }
  }

  /** Passes the entries that have expired by both clocks. */
  async #floor(head: Head): Promise<number> {
    const { archive, relay } = this.log.context;
    const end = keepOf(head) > 0 ? await expiredEnd(archive.items(head, 0), relay.now, keepOf(head)) : 0;
    return Math.max(end, floorOf(head));
  }

  /** Lets the relay delete the messages once all have expired, since nobody may ever write again. */
  async #trim(): Promise<void> {
    const draft = async (head: Head): Promise<Draft | undefined> => {
      const floor = await this.#floor(head);
      if (floor === floorOf(head)) return undefined;
      let end = 0;
      for await (const item of this.log.archive.items(head, 0)) {
        if (item.isData && item.type !== DataType.trim) end = item.position + 1;
        if (end > floor) break;
      }
      return end > 0 && end <= floor ? { type: DataType.trim, content: zeros(0), floor } : undefined;
    };
    if (!await draft(await this.log.archive.head())) return;
    await this.#append(draft).catch((error: unknown) => {
      if (!(error instanceof SpaceError)) throw error;
      this.log.context.environment.notice(`The relay still has expired messages of '${this.name}'. ${error.message}`);
    });
  }

  #append(draft: (head: Head) => Promise<Draft | undefined>): Promise<number | undefined> {
    return this.log.write(async (writer, replica) => {
      const position = await writer.append(() => draft(replica.head));
      // The entry is written, so this must not fail. The next synchronization repeats it.
      await replica.expire().catch(() => {});
      return position;
    });
  }
}
