import assert from 'node:assert/strict';
import { test } from 'node:test';
import { concat, fromHex, toHex, utf8 } from '../src/core/bytes.js';
import { formatLink, parseLink, sealWelcome, welcomeName } from '../src/core/welcome.js';
import { Archive } from '../src/device/archive.js';
import type { PrivateSpace } from '../src/device/space.js';
import { day, fails, relayUrl, said, World } from './world.js';

const names = async (space: PrivateSpace) => (await space.who()).members.map(member => member.name);

test('people who are never online together read everything, and no request has a secret', async () => {
  const world = new World();
  const ann = await world.open('ann');
  const club = await ann.createChat('MARKER club', { as: 'MARKER ann' });
  await club.send('MARKER before');
  const link = await club.invite('MARKER bob');
  await club.invite('absent');
  const bob = await world.open('bob');
  const bobs = await bob.chat((await bob.join(link)).id);
  await bobs.send(Uint8Array.of(0, 255));
  world.now += 400 * day;
  await club.send('\ufeff👋');
  await bobs.sync();

  assert.deepEqual((await bobs.read()).map(({ text, bytes, isOwn }) => [text ?? [...bytes], isOwn]),
    [['MARKER before', false], [[0, 255], true], ['\ufeff👋', false]]);
  assert.deepEqual(await names(bobs), ['MARKER ann', 'MARKER bob']);
  assert.equal((await club.who()).hash, (await bobs.who()).hash);
  assert.ok([...world.relay.contents.welcomes.values()].every(welcome => welcome.isPermanent));
  const sent = Buffer.from(concat(world.relay.requests.flatMap(({ path, body }) => [utf8(path), body])));
  const secret = Buffer.from(parseLink(link).secret);
  for (const one of ['MARKER', secret, secret.toString('hex'), secret.toString('base64url')]) {
    assert.ok(!sent.includes(one));
  }
});

test('a link works for one guest, who may use it again after an interruption', async () => {
  const world = new World();
  const { ann, anns } = await world.club();
  const [link, cid, thief] = [await anns.invite('cid'), await world.open('cid'), await world.open('thief')];
  world.relay.fault = ({ path }) => path.startsWith('welcomes') ? 'lose answer' : undefined;
  await fails(cid.join(link), 'unavailable');
  world.relay.fault = () => undefined;
  await fails(thief.join(link), 'claimed');
  assert.equal(await cid.join(link), await cid.join(link));
  await fails(thief.join(link), 'no-welcome');
  const tried = await anns.invite('dee');
  await fails(ann.join(tried), 'exists');
  await (await world.open('dee')).join(tried);
  await fails(cid.join(await ann.addDevice('phone')), 'invalid');
  await fails(cid.join(link.replace('/notes', '/other')), 'invalid');
  await cid.join((await (await ann.createChat('second')).invite('cid')).replace('relay.test', 'node2.test'));
});

for (const joiner of ['cid', 'phone']) {
  test(`the keys of a false link do not take the place of a true one's (used on ${joiner})`, async () => {
    const world = new World();
    const { anns } = await world.club();
    const [link, cid] = [await anns.invite('cid'), await world.open('cid')];
    await world.link(cid, 'phone');
    const key = () => world.random(32);
    const ticket = { purpose: 'join', secret: key() } as const;
    const self = (await anns.who()).position;
    const state = { id: fromHex(anns.id), self, anchor: key(), seeds: [key()], secrets: [key()] };
    const box = await sealWelcome(ticket, state, world.random);
    world.relay.contents.welcomes.set(toHex(await welcomeName(ticket)), { box, isPermanent: false });
    await fails(cid.join(formatLink(ticket, relayUrl)), 'tampered');

    await (await world.open(joiner)).join(link);
    await (await cid.chat('club')).send('hello');
    assert.deepEqual(await said(anns), ['cid: hello']);
  });
}

test('a removed member reads nothing later, cannot write, and can be invited again', async () => {
  const world = new World();
  const { bob, anns, bobs } = await world.club();
  await fails(bobs.remove('ann'), 'refused');
  await anns.send('first');
  await anns.remove('bob');
  await anns.send('second');
  await fails(bobs.send('still here'), 'removed');
  assert.deepEqual((await bobs.read()).map(message => message.text), ['first']);

  const link = await anns.invite('bob');
  await fails(bob.join(link), 'exists');
  await bobs.leave();
  await bob.join(link);
  assert.deepEqual(await said(await bob.chat('club')), ['ann: first', 'ann: second']);
});

test('the next writer removes a leaver, and the last member deletes the space', async () => {
  const world = new World();
  const { ann, bob, anns, bobs } = await world.club();
  const link = await anns.invite('cid');
  await anns.leave();
  await bobs.send('alone');
  assert.deepEqual((await bobs.who()).members.map(({ name, isAdmin }) => [name, isAdmin]), [['bob', true]]);
  await fails(ann.join(link), 'no-welcome');
  await fails(bobs.leave(), 'refused');
  await bobs.delete();
  assert.deepEqual([await ann.spaces(), await bob.spaces()], [[], []]);
  assert.ok(world.relay.contents.spaces.get(bobs.id)?.isDeleted);
  assert.ok(!(await world.store('bob').files()).some(([folder]) => folder.startsWith(bobs.id)));
});

test('a keep trims old messages from the relay and the devices, and an absent member returns', async () => {
  const world = new World();
  const { anns, bobs } = await world.club({ keepSeconds: 30 * 86_400 });
  for (let i = 0; i < 35; i++) await anns.send('OLD');
  await anns.heal();
  await anns.send('OLD');
  world.now += 20 * day;
  await anns.send('young');
  world.now += 20 * day;
  await anns.send('new');
  for (const chat of [anns, bobs]) assert.deepEqual(await said(chat), ['ann: young', 'ann: new']);
  const files = await world.store('ann').files();
  assert.ok(!files.some(([, name, file]) => name.startsWith('items') && Buffer.from(file).includes('OLD')));
  assert.ok(!files.some(([folder, name]) => folder.startsWith(anns.id) && name === 'kept-0'));
});

test('a quiet chat drops the ciphertext of a trimmed message after a week', async () => {
  const world = new World();
  const { anns } = await world.club({ keepSeconds: 3600 });
  const first = await anns.send('old');
  world.now += 4 * day;
  const second = await anns.send('young');
  world.now += 4 * day;
  await anns.send('new');
  const archive = new Archive(world.store('ann'), `${anns.id}-0`);
  assert.deepEqual([!!await archive.kept(first), !!await archive.kept(second)], [false, true]);
});

test('a forgetful chat shows newcomers nothing earlier, and locks out copied keys after a week', async () => {
  const world = new World();
  const { ann, anns, bobs } = await world.club({ forgetful: true });
  await anns.send('early');
  const cid = await world.open('cid');
  await cid.join(await anns.invite('cid'));
  await world.copy('ann', 'thief');
  const stolen = await (await world.open('thief')).chat('club');
  await bobs.send('stolen');
  world.now += 7 * day;
  await anns.send('safe');

  assert.deepEqual(await said(await cid.chat('club')), ['bob: stolen', 'ann: safe']);
  await fails(stolen.sync(), 'missing-seed');
  assert.deepEqual((await stolen.read()).map(message => message.text), ['early', 'stolen']);
  const { state } = await new Archive(world.store('ann'), `${anns.id}-0`).head();
  assert.deepEqual([state.seeds.length, state.secrets.length], [1, 0]);
  assert.deepEqual(await (await world.recover('new', ann.recoveryWords)).spaces(), []);
});

test('two tabs follow with one request, through an outage, until their member is removed', async () => {
  const world = new World();
  const { anns, bobs } = await world.club();
  const tabs = [bobs, await (await world.open('bob')).chat('club')].map(chat => chat.follow());
  const next = () => Promise.all(tabs.map(async tab => (await tab.next()).value?.text));
  const waits = () => world.relay.requests.filter(({ path }) => path.endsWith('wait=20')).length;
  assert.deepEqual((await Promise.all([next(), anns.send('one')]))[0], ['one', 'one']);
  assert.equal(waits(), 1);

  world.relay.fault = ({ path }) => path.endsWith('wait=20') && waits() < 15 ? 'lose request' : undefined;
  assert.deepEqual((await Promise.all([next(), anns.send('two')]))[0], ['two', 'two']);
  assert.ok(world.notices.length > 0);
  await Promise.all([...tabs.map(tab => fails(tab.next(), 'removed')), anns.remove('bob')]);
});

test('closing the client ends a follower', async () => {
  const world = new World();
  const { ann, anns } = await world.club();
  world.relay.before = () => ann.close();
  assert.ok((await anns.follow().next()).done);
});

test('bad input is refused before anything is written', async () => {
  const world = new World();
  const { ann, anns } = await world.club();
  await anns.sync();
  const { position } = await anns.who();
  await fails(anns.send('x'.repeat(65_537)), 'too-large');
  await fails(anns.send('\ud83d'), 'invalid');
  for (const name of ['', 'bob', 'a\nb', 'é'.repeat(65)]) await fails(anns.invite(name), 'refused');
  await fails(anns.remove('nobody'), 'not-found');
  await fails(ann.createChat('x', { keepSeconds: -1 }), 'refused');
  await fails(ann.graph('club'), 'invalid');
  await fails(world.opener.open('ann', 'https://relay.test/other'), 'invalid');
  assert.equal((await anns.who()).position, position);
});
