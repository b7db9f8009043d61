// Devices whose clocks are wrong, and are set again.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { below, day, said, seeded, World } from './world.js';

const hour = day / 24;

for (let seed = 1; seed <= 4 * Number(process.env.QUIL_ROUNDS ?? 1); seed++) {
  test(`no message that is younger than the keep is lost (seed ${seed})`, async () => {
    const [world, random, keep] = [new World(), seeded(seed), seed % 2 ? 2 * hour : 30 * day];
    const anybody = () => below(random, 2) ? 'ann' : 'bob';
    // Right, or wrong in either direction by a minute to ten years.
    const skew = () => (below(random, 3) - 1) * Math.round(60_000 * 5e6 ** (below(random, 1000) / 1000));
    world.skews.set('ann', skew()).set('bob', skew());
    const { anns, bobs } = await world.club({ keepSeconds: keep / 1000, forgetful: seed % 3 === 0 });
    const [chats, sent] = [{ ann: anns, bob: bobs }, new Map<string, number>()];
    for (let round = 0; round < 60; round++) {
      world.now += 1000 * below(random, keep / 1000 * (below(random, 12) ? 0.25 : 2));
      const [name, reader] = [anybody(), anybody()] as const;
      world.skews.set(name, skew());
      if (below(random, 3)) await chats[name].send(`${round}`).then(() => sent.set(`${name}: ${round}`, world.now));
      await chats[name].sync();

      world.skews.delete(reader);
      const shown = await said(chats[reader]);
      assert.deepEqual([...sent].filter(([text, time]) => world.now - time < keep && !shown.includes(text)), []);
    }
    assert.ok(world.relay.contents.spaces.get(anns.id)?.log.at(-1)?.header.floor);
  });
}

for (const days of [400, -400]) {
  test(`a relay whose clock is wrong by ${days} days deletes nothing`, async () => {
    const world = new World();
    const { anns, bobs } = await world.club({ keepSeconds: 7200 });
    await anns.send('one');
    world.skews.set('relay', days * day);
    await bobs.send('two');
    await anns.sync();
    world.skews.clear();
    await anns.send('three');
    assert.deepEqual(await said(bobs), ['ann: one', 'bob: two', 'ann: three']);
    assert.equal(world.notices.filter(text => text.includes('clock')).length, 2);
  });
}

test('a silent chat is hidden everywhere, and a reader trims and erases it once', async () => {
  const world = new World();
  const { ann, anns } = await world.club({ keepSeconds: 3600 });
  const position = await anns.send('SECRET');
  world.now += 2 * hour;
  assert.deepEqual(await anns.read(), []);
  assert.deepEqual(await said(await (await world.recover('new', ann.recoveryWords)).chat('club')), []);
  for (let visit = 0; visit < 3; visit++, world.now += 2 * hour) assert.deepEqual(await said(anns), []);

  const log = world.relay.contents.spaces.get(anns.id)?.log.slice(position + 1) ?? [];
  const trims = log.filter(({ header }) => header.kind === 'data');
  assert.deepEqual(trims.map(({ header }) => header.floor > position), [true]);
  assert.ok(!(await world.store('ann').files()).some(([, , file]) => Buffer.from(file).includes('SECRET')));
});

test('the message of a fast clock expires on time for a late reader', async () => {
  const world = new World();
  const { anns, bobs } = await world.club({ keepSeconds: 3600 });
  world.skews.set('ann', 700 * day);
  await anns.send('SECRET');
  world.now += hour + 60_000;
  assert.deepEqual(await said(bobs), []);
});

test('a device keeps what it has read when another raises the floor too early', async () => {
  const world = new World();
  const { anns, bobs } = await world.club({ keepSeconds: 7200 });
  await anns.send('one');
  await bobs.send('missed');
  world.skews.set('bob', day).set('relay', day);
  await bobs.send('two');
  world.skews.clear();
  assert.deepEqual(await said(anns), ['ann: one', 'bob: two']);
});

test('a fast clock cancels no invitation', async () => {
  const world = new World();
  const { anns } = await world.club();
  const link = await anns.invite('cid');
  world.skews.set('ann', 400 * day);
  await anns.send('one');
  assert.equal((await (await world.open('cid')).join(link)).name, 'club');
});
