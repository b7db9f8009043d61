import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fromHex, toHex, zeros } from '../src/core/bytes.js';
import { forgetRecord, spaceRecord } from '../src/core/personal.js';
import { readEntry } from '../src/core/reading.js';
import { nextOf } from '../src/core/state.js';
import { openWelcome, parseWords, welcomeName } from '../src/core/welcome.js';
import { Archive } from '../src/device/archive.js';
import { day, fails, isAppend, relayUrl, said, World } from './world.js';

test('a new device gets every space, and follows keys that another device has replaced', async () => {
  const world = new World();
  const { ann, anns } = await world.club();
  await anns.send('one');
  const phone = await world.link(ann, 'phone');
  const phones = await phone.chat('club');
  await anns.heal();
  await phones.send('two');
  assert.deepEqual(await said(anns), ['ann: one', 'ann: two']);

  await (await ann.createChat('later')).send('three');
  assert.deepEqual(await said(await phone.chat('later')), ['owner: three']);
  await (await ann.chat('later')).delete();
  await phone.sync();
  assert.deepEqual((await phone.spaces()).map(space => space.name), ['club']);
});

test('a removed device opens nothing later, even if another device has to finish its removal', async () => {
  const world = new World();
  const { ann, anns, bobs } = await world.club();
  await world.link(ann, 'tablet');
  const phones = await (await world.link(ann, 'phone')).chat('club');
  const link = await phones.invite('accomplice');
  world.relay.fault = request => isAppend(request) && request.path === anns.id ? 'lose request' : undefined;
  await fails(ann.removeDevice('phone'), 'unavailable');
  world.relay.fault = () => undefined;
  await world.open('tablet');
  await bobs.send('secret');

  const { state } = await new Archive(world.store('phone'), `${anns.id}-0`).head();
  const entry = world.relay.contents.spaces.get(anns.id)?.log[nextOf(state)]?.entry ?? assert.fail();
  await fails(readEntry(state, entry, 0), 'missing-seed');
  await fails(phones.send('hello'), 'removed');
  await fails(world.open('phone'), 'removed');
  await fails((await world.open('accomplice')).join(link), 'no-welcome');
  assert.deepEqual(await said(anns), ['bob: secret']);
});

test('the words restore everything twice and after 400 days, and no device keeps their secret or seed', async () => {
  const world = new World();
  const { ann, anns, bobs } = await world.club();
  await anns.send('one');
  await anns.heal();
  await world.opener.erase('ann');
  assert.ok(!await world.opener.exists('ann'));
  world.now += 400 * day;
  await (await (await world.recover('ann', ann.recoveryWords)).chat('club')).send('two');
  const second = await world.recover('second', ann.recoveryWords);
  for (const chat of [await second.chat('club'), bobs]) assert.deepEqual(await said(chat), ['ann: one', 'ann: two']);
  assert.deepEqual((await second.devices()).map(device => device.name), ['ann', 'words', 'device', 'device 2']);
  await fails(world.recover('second', ann.recoveryWords), 'exists');

  const ticket = parseWords(ann.recoveryWords ?? '');
  const { box } = world.relay.contents.welcomes.get(toHex(await welcomeName(ticket))) ?? assert.fail();
  for (const secret of [ticket.secret, ...(await openWelcome(ticket, box)).seeds]) {
    assert.ok(!world.store('ann').written.some(file => Buffer.from(file).includes(Buffer.from(secret))));
  }
});

test('new words lock out the old ones', async () => {
  const world = new World();
  const { ann, anns } = await world.club();
  const before = await anns.who();
  const words = await ann.replaceWords();
  assert.notEqual((await anns.who()).members[0]?.fingerprint, before.members[0]?.fingerprint);
  await fails(world.recover('old', ann.recoveryWords), 'no-welcome');
  await (await (await world.recover('new', words)).chat('club')).send('back');
});

test('a used device link opens nothing that the user writes afterwards, and cancels no invitation', async () => {
  const world = new World();
  const { ann, anns } = await world.club();
  const link = await anns.invite('cid');
  const before = await anns.who();
  await (await (await world.link(ann, 'phone')).chat('club')).send('hello');
  await anns.sync();
  assert.notEqual((await anns.who()).members[0]?.fingerprint, before.members[0]?.fingerprint);
  await (await world.open('cid')).join(link);
});

test('a seed whose first record lost its position to a removal is replaced as well', async () => {
  const world = new World();
  const { ann, anns } = await world.club();
  await world.link(ann, 'stolen');
  const tablet = await world.link(ann, 'tablet');
  await anns.sync();
  const { position } = await anns.who();
  // The tablet removes the device just before the record arrives, but cannot reach the chat.
  world.relay.before = async request => {
    if (!isAppend(request)) return;
    world.relay.before = () => undefined;
    world.relay.fault = ({ path }) => path.startsWith(anns.id) ? 'lose request' : undefined;
    await fails(tablet.removeDevice('stolen'), 'unavailable');
    world.relay.fault = () => undefined;
  };
  assert.equal(await anns.send('after two replacements'), position + 3);
});

test('an open tab learns of a removal within a minute, and replaces the keys before it writes', async () => {
  const world = new World();
  const { ann, anns } = await world.club();
  await world.link(ann, 'stolen');
  const tablet = await world.link(ann, 'tablet');
  await ann.sync();
  const position = await anns.send('before');
  world.relay.fault = ({ path }) => path.startsWith(anns.id) ? 'lose request' : undefined;
  await fails(tablet.removeDevice('stolen'), 'unavailable');
  world.relay.fault = () => undefined;
  world.now += 61_000;
  assert.equal(await anns.send('after a replacement'), position + 2);
});

test('removing a device brings back the words that it has deleted', async () => {
  const world = new World();
  const ann = await world.open('ann');
  await world.link(ann, 'stolen');
  world.relay.contents.welcomes.clear();
  await ann.removeDevice('stolen');
  await world.recover('new', ann.recoveryWords);
});

test('repeating a removal whose answer was lost replaces the keys', async () => {
  const world = new World();
  const { ann, anns } = await world.club();
  await world.link(ann, 'stolen');
  const before = await anns.who();
  world.loseAnswers();
  await fails(ann.removeDevice('stolen'), 'unavailable');
  world.relay.fault = () => undefined;
  await fails(ann.removeDevice('stolen'), 'not-found');
  assert.notEqual((await anns.who()).members[0]?.fingerprint, before.members[0]?.fingerprint);
});

test('a feigned deletion only delays the replacement of the keys that a removed device has', async () => {
  const world = new World();
  const { ann, anns } = await world.club();
  await world.link(ann, 'stolen');
  const before = await anns.who();
  const deleted = () => Response.json({ error: { code: 'deleted' } }, { status: 410 });
  world.relay.fault = ({ path }) => path.startsWith(anns.id) ? deleted() : undefined;
  await ann.removeDevice('stolen');
  world.relay.fault = () => undefined;
  await ann.sync();
  assert.notEqual((await anns.who()).members[0]?.fingerprint, before.members[0]?.fingerprint);
});

test('new words also lock out those that a stolen device has added', async () => {
  const world = new World();
  const ann = await world.open('ann');
  await world.link(ann, 'stolen');
  const log = await world.personalLog('stolen');
  await log.write(writer => writer.add({ standing: 'permanent', admin: true, name: 'spare', welcome: zeros(32) }));
  await ann.removeDevice('stolen');
  await ann.replaceWords();
  assert.deepEqual((await ann.devices()).map(device => device.name), ['ann', 'words']);
});

test("another device's record with the id of a forgetful chat neither replaces nor erases that chat", async () => {
  const world = new World();
  const { ann, anns } = await world.club({ forgetful: true });
  await anns.send('only here');
  await world.link(ann, 'phone');
  const [id, key, log] = [fromHex(anns.id), world.random(32), await world.personalLog('phone')];
  const state = { id, self: 0, anchor: key, seeds: [key], secrets: [key] };
  for (const record of [spaceRecord('false', state, 0), forgetRecord(id)]) {
    await log.write(writer => writer.append(async () => record));
    assert.deepEqual(await said(await (await world.open('ann')).chat(anns.id)), ['ann: only here']);
  }
});

test('a user who may have lost the words is told so', async () => {
  const world = new World();
  const ann = await world.open('ann');
  world.relay.fault = ({ method }) => method === 'PUT' ? 'lose request' : undefined;
  await assert.rejects(ann.replaceWords(), { code: 'unavailable', message: /no valid recovery words/ });
  world.relay.fault = () => undefined;
  await world.recover('new', await ann.replaceWords());
});

test('of two tabs that create a user at once, one succeeds', async () => {
  const world = new World();
  const tabs = await Promise.allSettled([world.open('ann'), world.open('ann')]);
  assert.deepEqual(tabs.map(tab => tab.status === 'rejected' && tab.reason.code), [false, 'exists']);
  assert.equal(world.relay.contents.spaces.size, 1);
});

test('a creation carries its grant', async () => {
  const world = new World();
  await world.opener.create('ann', `${relayUrl}/`, { grant: async key => `https://relay.test/notes/${key}?a=b&c` });
  const [id, query] = world.relay.requests[0]?.path.split('?') ?? [];
  assert.equal(new URLSearchParams(query).get('grant'), `https://relay.test/notes/${id}/0?a=b&c`);
});
