// Seeded mutations. QUIL_ROUNDS multiplies their number.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Bytes, equal, join, utf8, zeros } from '../src/core/bytes.js';
import { identityOf, pad, type Random, ready, unpad } from '../src/core/crypto.js';
import { decodeEntry } from '../src/core/entry.js';
import { SpaceError } from '../src/core/errors.js';
import type { Change } from '../src/core/members.js';
import { encodeLines, iri, literal, parseLines, statement, toLine, toStatement } from '../src/core/nquads.js';
import { fromParts, toParts } from '../src/core/parts.js';
import { readEntry } from '../src/core/reading.js';
import { decodeState, encodeState, epochEntriesMax, type OpenState, type State } from '../src/core/state.js';
import {
  formatLink, formatWords, openWelcome, parseLink, parseWords, sealWelcome, stateOfNewcomer,
} from '../src/core/welcome.js';
import { dueChange, seal, writeChange, writeCreation, writeData } from '../src/core/writing.js';
import { decodePage } from '../src/device/relay.js';
import { below, fails, seeded } from './world.js';

const rounds = 150 * Number(process.env.QUIL_ROUNDS ?? 1);

await ready;

/** Returns other bytes. Half of the changes fall among the first fields, where the structure is. */
function mutate(random: Random, input: Bytes): Bytes {
  const at = below(random, Math.min(input.length, below(random, 2) ? 100 : Infinity));
  const [head, tail, count] = [input.subarray(0, at), input.subarray(at), 1 + below(random, 8)];
  const output = [
    join(head, Uint8Array.of((tail[0] ?? 0) ^ 1 << below(random, 8)), tail.subarray(1)),
    join(head, random(count), tail.subarray(count)),
    join(head, zeros(count).fill(255), tail.subarray(count)),
    join(head, random(count), tail),
    join(head, tail.subarray(count)),
    join(input, zeros(count)),
    head,
  ][below(random, 7)] ?? head;
  return equal(output, input) ? mutate(random, input) : output;
}

/** Returns undefined for a refusal. Any other error is a failure. */
async function attempt<T>(work: () => T): Promise<Awaited<T> | undefined> {
  try {
    return await work();
  } catch (error) {
    if (error instanceof SpaceError) return undefined;
    throw error;
  }
}

/** An entry of each type, with the state that precedes it. */
async function history(random: Random): Promise<{ state: State; entry: Bytes }[]> {
  const settings = { use: 'chat', forgetful: false, keepSeconds: 60, name: 'club' } as const;
  const { start, entry } = await writeCreation(settings, 'ann', 0, random);
  const [guest, own] = [random(32), random(32)];
  const steps = [{ state: { ...start, seeds: [...start.seeds, own] } as State, entry }];
  const changes: (Change | undefined)[] = [
    { type: 'add', standing: 'invited', admin: false, name: 'bob', ...await identityOf(guest), welcome: zeros(32) },
    undefined,
    { type: 'replace', cancel: false, ...await identityOf(own) },
    { type: 'renew' },
    { type: 'remove', member: 1 },
  ];
  for (const change of changes) {
    const last = steps.at(-1) ?? assert.fail();
    const state = (await readEntry(last.state, last.entry, 0)).state as OpenState;
    steps.push({
      state,
      entry: change
        ? (await writeChange(state, change, 0, random)).entry
        : await writeData(state, { type: 1, content: utf8('hello'), floor: 1 }, 0, random),
    });
  }
  return steps;
}

test('every mutated entry is refused, whatever floor the relay claims', async () => {
  const random = seeded('entries');
  for (const { state, entry } of await history(random)) {
    await readEntry(state, entry, 0);
    for (let round = 0; round < rounds; round++) {
      assert.equal(await attempt(() => readEntry(state, mutate(random, entry), below(random, 2) * 40)), undefined);
    }
  }
});

test("a member's signed mutation of a change is refused, or leaves a state that can be stored", async () => {
  const random = seeded('changes');
  const outcomes = new Set<boolean>();
  for (const step of (await history(random)).slice(1)) {
    const [state, { header }] = [step.state as OpenState, decodeEntry(step.entry)];
    const { body } = await readEntry(state, step.entry, 0);
    for (let round = 0; round < rounds / 5; round++) {
      const mutant = { ...body, content: mutate(random, body.content) };
      const entry = await seal(state, state.cursor, header, mutant, state.cursor.writer, random);
      const reading = await attempt(() => readEntry(state, entry, 0));
      outcomes.add(reading !== undefined);
      // The transcript covers the content of an epoch entry, so the write key no longer fits.
      if (reading) assert.equal(header.kind, 'data');
      if (reading) decodeState(encodeState(reading.state));
    }
  }
  assert.equal(outcomes.size, 2);
});

test('a mutated state or padding is refused, or encodes to the same bytes', async () => {
  const random = seeded('states');
  const states = (await history(random)).map(({ state }) => encodeState(state));
  for (let round = 0; round < 5 * rounds; round++) {
    const mutant = mutate(random, states[round % states.length] ?? assert.fail());
    const state = await attempt(() => decodeState(mutant));
    if (state) assert.deepEqual(encodeState(state), mutant);
    await attempt(() => decodePage(mutant));

    const padded = mutate(random, pad(random(below(random, 1200))));
    const content = await attempt(() => unpad(padded));
    if (content) assert.deepEqual(pad(content), padded);
  }
});

test('any text survives as a literal, and a mutated line is refused or stays the same statement', async () => {
  const random = seeded('lines');
  const pieces =
    ['"', '\\', '\n', '\r', '\t', '\0', ' .', '<a:b>', '@en', '^^', '\\u0041', '\ufeff', '\u2028', 'é', '👋'];
  for (let round = 0; round < 5 * rounds; round++) {
    const value = Array.from(random(below(random, 8)), byte => pieces[byte % pieces.length]).join('');
    const object = literal(value, [undefined, 'de-CH', iri('urn:type')][round % 3]);
    const original = statement(iri('urn:s'), iri('urn:p'), object, round % 2 ? iri('urn:g') : undefined);
    const encoded = encodeLines([toLine(original)]);
    assert.deepEqual(parseLines(encoded).map(toStatement), [original]);
    const lines = await attempt(() => parseLines(mutate(random, encoded)));
    if (lines) assert.deepEqual(parseLines(encodeLines(lines)), lines);
  }
});

test('different spellings are the same statement, and comments are malformed', () => {
  const lines = parseLines(utf8('<a:\\u0062>\t<a:p> "\\U00000041\\t"^^<http://www.w3.org/2001/XMLSchema#string> .\n'
    + '<a:b><a:p>"A\t".\n_:x.y <a:p> "a"@EN _:g.\n'));
  assert.deepEqual(lines, [['<a:b>', '<a:p>', '"A\t"', ''], lines[0], ['_:x.y', '<a:p>', '"a"@en', '_:g']]);
  for (const bad of ['\n', '# a\n', '<a:b> <a:b> <a:b> .\r\n', '<a:b> <a:b> <a:b> .', '<a:b> <a:b> "a" "b" .\n']) {
    assert.throws(() => parseLines(utf8(bad)), { code: 'malformed' });
  }
});

test('parts yield their stream only in order and at the stated length', async () => {
  const random = seeded('parts');
  const [id, key, stream] = [random(16), random(32), random(1_100_000)];
  const parts = await toParts(id, key, stream, random);
  assert.equal(parts.length, 2);
  assert.ok(equal(await fromParts(id, key, parts, stream.length), stream));
  await fails(fromParts(id, key, parts.toReversed(), stream.length), 'malformed');
  for (const length of [10, stream.length + 1]) await fails(fromParts(id, key, parts, length), 'malformed');
});

test('the last entry of an epoch must be an epoch entry', async () => {
  const random = seeded('epoch');
  const before = (await history(random))[1]?.state as OpenState;
  const at = (next: number) => ({ ...before, cursor: { ...before.cursor, next } });
  const state = at(before.cursor.start + epochEntriesMax - 1);
  const now = { earliest: 0, relay: 0, latest: 0 };
  assert.deepEqual([dueChange(at(state.cursor.next - 1), undefined, now), dueChange(state, undefined, now)],
    [undefined, { type: 'renew' }]);
  await fails(readEntry(state, await writeData(state, { type: 1, content: zeros(0) }, 0, random), 0), 'tampered');
  await readEntry(state, (await writeChange(state, { type: 'renew' }, 0, random)).entry, 0);
});

test('words and links are read however they were pasted', () => {
  const secret = seeded('words')(32);
  const words = formatWords(secret).split(' ');
  assert.equal(formatWords(zeros(32)), `${'abandon '.repeat(23)}art`);
  assert.deepEqual(parseWords(words.map((word, i) => `${i + 1}. ${word.toUpperCase()},`).join('\r\n')).secret, secret);
  for (const wrong of [words.slice(1), words.with(3, 'qqq'), words.toReversed()]) {
    assert.throws(() => parseWords(wrong.join(' ')), { code: 'invalid' });
  }
  const link = formatLink({ purpose: 'join', secret }, 'https://relay.test/notes');
  assert.deepEqual(parseLink(` <${link.slice(0, 40)}\n${link.slice(40)}>.`).secret, secret);
  for (const whole of [link, formatLink(parseLink(link), 'https://relay.test/notes', 'https://app.test/')]) {
    for (let at = 1; at < whole.length; at++) {
      const pasted = `> Hi, join: ${whole.slice(0, at)}\r\n> ${whole.slice(at)} thanks`;
      assert.deepEqual(parseLink(pasted), parseLink(whole));
    }
  }
  assert.throws(() => parseLink(link.slice(0, -1)), { code: 'invalid' });
});

test('a guest refuses a welcome with keys or a past that its inviter has made up', async () => {
  const random = seeded('welcomes');
  const ticket = { purpose: 'join', secret: random(32) } as const;
  const open = async (state: State) => openWelcome(ticket, await sealWelcome(ticket, state, random));
  const inviter = (await history(random))[2]?.state as OpenState;
  const honest = stateOfNewcomer(inviter, random(32));
  await open(honest);
  const forgetful = { ...inviter.group, settings: { ...inviter.group.settings, forgetful: true } };
  for (const change of [
    { seeds: [random(32), random(32)] },
    { self: 0 },
    { secrets: Array.from({ length: 6200 }, () => zeros(32)) },
    { cursor: inviter.cursor, group: inviter.group },
    { cursor: inviter.cursor, group: forgetful },
  ]) await fails(open({ ...honest, ...change }), 'refused');
});
