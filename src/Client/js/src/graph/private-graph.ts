// Turns the entries of a space into a graph, and updates into entries.
import { type Bytes, bytes, decode, equal, join, u64 } from '../core/bytes.js';
import { DataType, inlineBytesMax } from '../core/entry.js';
import { check, hasCode, SpaceError } from '../core/errors.js';
import { checkInsertable, encodeLines, parseLines, toLine } from '../core/nquads.js';
import { fromParts, toParts } from '../core/parts.js';
import type { Item } from '../device/archive.js';
import type { Replica } from '../device/replica.js';
import { PrivateSpace, type SpaceParts } from '../device/space.js';
import type { Draft, Writer } from '../device/writer.js';
import { Dataset, type Oxigraph } from './dataset.js';
import { type Changes, type Counts, Graph } from './graph.js';

const snapshotBytesMin = 2 ** 20;

/** These bound the work and memory that a member can cause with a few well compressed bytes. */
const statementsMax = 1_000_000;
const graphBytesMax = 2 ** 30;
const inflatedBytesMax = 2 ** 32;
const inflatedBytesBeforeSnapshot = 2 ** 28;

/** The graph after the entries below `next`. */
interface View {
  readonly dataset: Dataset;
  readonly floor: number;
  next: number;
  snapshotBytes: number;
  bytesSince: number;
  /** Of the updates since the snapshot. */
  inflatedBytes: number;
  hasSkipped: boolean;
}

const isSnapshot = (item: Item) => item.isData && item.type === DataType.snapshot;
const weight = (item: Item, parts: readonly Bytes[]) => parts.reduce((sum, part) => sum + part.length, item.size);

export class PrivateGraph extends PrivateSpace {
  readonly graph: Graph;
  readonly #oxigraph: Oxigraph;
  #view: View;

  /** @internal */
  constructor(parts: SpaceParts, oxigraph: Oxigraph) {
    super(parts);
    this.#oxigraph = oxigraph;
    this.#view = this.#emptyView(0);
    this.graph = new Graph({ dataset: () => this.#view.dataset, update: transaction => this.#update(transaction) });
  }

  override sync(): Promise<void> {
    return this.log.locked(async replica => {
      await replica.sync();
      await this.#catchUp(replica);
    });
  }

  /** Yields the graph now, and after each change of its statements or members, until the signal aborts. */
  async *follow(options: { signal?: AbortSignal } = {}): AsyncGenerator<Graph, void> {
    for await (const _ of this.heads(options.signal, () => this.load())) yield this.graph;
  }

  /** @internal */
  load(): Promise<void> {
    return this.log.locked(replica => this.#catchUp(replica));
  }

  #update(transaction: () => Changes | undefined): Promise<Counts> {
    return this.log.write(async (writer, replica) => {
      let counts = { deleted: 0, inserted: 0 };
      let last: { deleted: Bytes; inserted: Bytes; draft: Draft } | undefined;
      const append = () => writer.append(async ({ id }) => {
        await this.#catchUp(replica);
        const changes = transaction() ?? {};
        check(!(changes instanceof Promise), 'invalid', 'A transaction must not be asynchronous.');
        const lines = this.#view.dataset.difference(
          Array.from(changes.delete ?? [], toLine), Array.from(changes.insert ?? [], toLine));
        lines.inserted.forEach(checkInsertable);
        counts = { deleted: lines.deleted.length, inserted: lines.inserted.length };
        if (counts.deleted + counts.inserted === 0) return undefined;
        const size = this.#view.dataset.sizeAfter(lines.deleted, lines.inserted);
        check(size.statements <= statementsMax && size.characters <= graphBytesMax, 'too-large',
          'A graph has at most a million statements and 1 GiB. Delete some, or use another graph.');
        const [deleted, inserted] = [encodeLines(lines.deleted), encodeLines(lines.inserted)];
        // The same draft keeps its uploaded parts.
        if (!last || !equal(last.deleted, deleted) || !equal(last.inserted, inserted)) {
          const draft = { ...await this.#draft(id, deleted, inserted), isRepair: inserted.length < deleted.length };
          last = { deleted, inserted, draft: requireRoom(replica, draft) };
        }
        return last.draft;
      });
      const position = await append().catch(async (error: unknown) => {
        if (!hasCode(error, 'full') || !await this.#trySnapshot(writer, replica, true)) throw error;
        return append();
      });
      // Only a snapshot frees what was deleted.
      const { bytesUsed, bytesAllowed } = replica.usage;
      const frees = !!last?.draft.isRepair && bytesUsed + last.deleted.length + 1024 > bytesAllowed;
      if (position !== undefined) await this.#trySnapshot(writer, replica, frees);
      return counts;
    });
  }

  async #draft(id: Bytes, deleted: Bytes, inserted: Bytes): Promise<Draft> {
    if (8 + deleted.length + inserted.length <= inlineBytesMax) {
      return { type: DataType.update, content: join(bytes(deleted), bytes(inserted)) };
    }
    const { random } = this.log.context.environment;
    const key = random(32);
    const parts = await toParts(id, key, join(deleted, inserted), random);
    return { type: DataType.updateInParts, content: join(key, u64(deleted.length), u64(inserted.length)), parts };
  }

  /** Returns whether the floor has risen. A failure is only a notice, since it does not undo the update. */
  async #trySnapshot(writer: Writer, replica: Replica, isFull: boolean): Promise<boolean> {
    const { notice, random } = this.log.context.environment;
    try {
      await this.#catchUp(replica);
      const { dataset, next: floor, snapshotBytes, bytesSince, inflatedBytes, hasSkipped } = this.#view;
      const isDue = bytesSince > Math.max(snapshotBytesMin, snapshotBytes)
        || inflatedBytes > inflatedBytesBeforeSnapshot;
      if (hasSkipped || bytesSince === 0 || !(isDue || isFull)) return false;
      const [key, stream, before] = [random(32), encodeLines(dataset.lines()), this.#view.floor];
      const parts = await toParts(replica.state.id, key, stream, random);
      const draft = { type: DataType.snapshot, content: join(key, u64(stream.length)), parts, floor };
      await writer.append(async ({ cursor }) => cursor.floor === before ? draft : undefined);
      await this.#catchUp(replica);
      return true;
    } catch (error) {
      notice(`'${this.name}' could not be compacted. ${error instanceof Error ? error.message : String(error)}`);
      return false;
    }
  }

  async #catchUp(replica: Replica): Promise<void> {
    for (;;) {
      const { floor } = replica.state.cursor;
      try {
        const view = floor === this.#view.floor ? this.#view : await this.#loadSnapshot(replica, floor);
        const items = this.log.archive.items(replica.head, view.next);
        for await (const item of items) await this.#apply(replica, view, item);
        this.#view = view;
        return;
      } catch (error) {
        // A newer snapshot may have replaced the part.
        if (!hasCode(error, 'no-part')) throw error;
        await replica.sync();
        if (replica.state.cursor.floor === floor) throw error;
      }
    }
  }

  async #loadSnapshot(replica: Replica, floor: number): Promise<View> {
    for await (const item of this.log.archive.items(replica.head, floor)) {
      if (!isSnapshot(item) || item.floor !== floor) continue;
      const [key, length] = decode(item.content, reader => [reader.fixed(32), reader.u64()] as const);
      const parts = await replica.parts(item);
      const view = { ...this.#emptyView(floor), snapshotBytes: weight(item, parts) };
      view.dataset.apply([], parseLines(await fromParts(replica.state.id, key, parts, length), statementsMax));
      this.#reportHidden(view.dataset, 0);
      return view;
    }
    throw new SpaceError('withheld', `The snapshot of '${this.name}' at floor ${floor} is missing.`);
  }

  async #apply(replica: Replica, view: View, item: Item): Promise<void> {
    if (item.isData && !isSnapshot(item)) {
      const parts = item.type === DataType.updateInParts ? await replica.parts(item) : [];
      const { hidden } = view.dataset;
      try {
        const [deleted, inserted] = await readUpdate(replica.state.id, item, parts, view);
        const [gone, added] = [parseLines(deleted, statementsMax), parseLines(inserted, statementsMax)];
        const { statements, characters } = view.dataset.sizeAfter(gone, added);
        check(statements <= statementsMax && characters <= 2 * graphBytesMax, 'too-large', 'The graph is full.');
        view.dataset.apply(gone, added);
      } catch (error) {
        if (!hasCode(error, 'malformed', 'too-large')) throw error;
        view.hasSkipped = true;
        this.log.context.environment.notice(`Entry ${item.position} of '${this.name}' is skipped. ${error.message} `
          + 'This device will not compact the graph. Update the app, or copy the statements to a new graph.');
      }
      this.#reportHidden(view.dataset, hidden);
      view.bytesSince += weight(item, parts);
    }
    view.next = item.position + 1;
  }

  #reportHidden({ hidden }: Dataset, before: number): void {
    if (hidden <= before) return;
    this.log.context.environment.notice(
      `Queries omit ${hidden - before} statements of '${this.name}', which Oxigraph cannot hold.`);
  }

  #emptyView(floor: number): View {
    const dataset = new Dataset(this.#oxigraph);
    return { dataset, floor, next: floor, snapshotBytes: 0, bytesSince: 0, inflatedBytes: 0, hasSkipped: false };
  }
}

/** The relay would take the parts, refuse their entry, and count them until they expire. */
function requireRoom({ usage: { bytesUsed, bytesAllowed } }: Replica, update: Draft): Draft {
  const size = (update.parts ?? []).reduce((sum, part) => sum + part.length, 0);
  const room = (update.isRepair ? 2 : 1) * bytesAllowed - bytesUsed;
  check(size === 0 || size <= room, size > bytesAllowed && !update.isRepair ? 'too-large' : 'full',
    `This update is too large: it takes ${size} bytes, and the space has used ${bytesUsed} of its ${bytesAllowed}.`);
  return update;
}

/** Returns the deleted and the inserted statements. */
async function readUpdate(
  id: Bytes, { type, content }: Item, parts: readonly Bytes[], view: View,
): Promise<[Bytes, Bytes]> {
  if (type === DataType.update) {
    check(content.length <= inlineBytesMax, 'malformed', 'It has more than 64 KiB.');
    return decode(content, reader => [reader.bytes(), reader.bytes()]);
  }
  check(type === DataType.updateInParts, 'malformed', `The type ${type} is unknown.`);
  const [key, deleted, inserted] = decode(content, reader => [reader.fixed(32), reader.u64(), reader.u64()] as const);
  check(view.inflatedBytes + deleted + inserted <= inflatedBytesMax, 'too-large', 'The updates inflate to over 4 GiB.');
  view.inflatedBytes += deleted + inserted;
  const stream = await fromParts(id, key, parts, deleted + inserted);
  return [stream.subarray(0, deleted), stream.subarray(deleted)];
}
