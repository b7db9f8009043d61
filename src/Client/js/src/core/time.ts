// The decisions that depend on the time. Either clock may be wrong, the device's or the relay's. So a receipt is dated
// by the later clock, and something is deleted only by the earlier one.

/** A device tells its user about a larger difference. */
export const tolerance = 5 * 60_000;

export interface TwoClocks {
  /** −Infinity while the relay has not stated its time. */
  readonly earliest: number;
  /** The relay's clock, or else the device's. */
  readonly relay: number;
  readonly latest: number;
}

/** The time that the relay has stated last, and how far that was ahead of the device's clock. */
export interface Stated {
  readonly time: number;
  readonly lead: number;
}

export interface Dated {
  readonly position: number;
  /** The author's date, if there is one. */
  readonly time?: number;
  readonly received: number;
}

export function twoClocks(device: number, stated: Stated | undefined): TwoClocks {
  if (!stated) return { earliest: -Infinity, relay: device, latest: device };
  const relay = device + stated.lead;
  return { earliest: Math.min(device, stated.time), relay, latest: Math.max(device, relay, stated.time) };
}

/**
 * The date for a new data entry. It follows the relay, since a later one would keep a message visible, unless the
 * relay's clock is behind a time that has certainly passed. The relay states whole seconds, and its answer takes time.
 */
export const dateAfter = (now: TwoClocks, passed: number): number =>
  now.relay + tolerance >= passed ? Math.min(now.relay + 2000, now.latest) : now.latest;

/** Whether a chat no longer shows a message. One clock suffices, since this can be undone. */
export const hides = (now: TwoClocks, { time, received }: Required<Dated>, keep: number): boolean =>
  now.relay - time > keep || now.latest - received > keep;

/**
 * Whether both clocks say that both dates are older than an age. A date in the future is wrong, and does not count.
 * Returns undefined if neither counts.
 */
export function hasExpired(now: TwoClocks, { received, time = received }: Dated, age: number): boolean | undefined {
  const dates = [time, received].filter(date => date <= now.latest + tolerance);
  return dates.length > 0 ? now.earliest - Math.max(...dates) > age : undefined;
}

/** The position after a log's expired entries. One without a date expires with a later one, or with the floor. */
export async function expiredEnd(log: AsyncIterable<Dated>, now: TwoClocks, age: number, floor = 0): Promise<number> {
  let end = 0;
  for await (const entry of log) {
    const verdict = hasExpired(now, entry, age);
    if (verdict === false) break;
    if (verdict ?? entry.position < floor) end = entry.position + 1;
  }
  return end;
}
