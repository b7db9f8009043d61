import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bytes, join, toHex, u64, utf8, zeros } from '../src/core/bytes.js';
import { blank, formatTerm, iri, literal, parseLines, statement } from '../src/core/nquads.js';
import type { Data } from '../src/core/writing.js';
import type { Log } from '../src/device/log.js';
import { UnknownOutcome } from '../src/device/replica.js';
import type { Graph } from '../src/graph/graph.js';
import type { PrivateGraph } from '../src/graph/private-graph.js';
import { below, fails, isAppend, relayUrl, seeded, World } from './world.js';

const [subject, predicate] = [iri('urn:s'), iri('urn:p')];
const integer = (text: string) =>
  statement(subject, predicate, literal(text, iri('http://www.w3.org/2001/XMLSchema#integer')));

async function diary(world: World) {
  const [ann, bob] = [await world.open('ann'), await world.open('bob')];
  const anns = await ann.createGraph('diary');
  await bob.join(await anns.invite('bob'));
  return { ann, anns, bobs: await bob.graph('diary') };
}

/** Two of these exceed the weight that makes a snapshot due. */
const putLarge = (world: World, { graph }: PrivateGraph) =>
  graph.keyValues().put('large', toHex(world.random(300_000)));

const floorOf = (world: World, { id }: PrivateGraph) => world.relay.contents.spaces.get(id)?.log.at(-1)?.header.floor;

const append = (space: PrivateGraph, data: Data) =>
  (space as unknown as { log: Log }).log.write(writer => writer.append(async () => data));

test('members share statements and keys, and a query sends no request', async () => {
  const world = new World();
  const { anns, bobs } = await diary(world);
  const key = 'mon"day\\u0022 } #\n';
  await anns.graph.keyValues('my mood/é').put(key, 'tired');
  const moods = bobs.graph.keyValues('my mood/é');
  assert.deepEqual([await moods.compareAndSet(key, undefined, 'x'), await moods.compareAndSet(key, 'tired', 'fine')],
    [false, true]);
  await anns.sync();

  const requests = world.relay.requests.length;
  assert.deepEqual([anns.graph.keyValues('my mood/é').get(key), moods.keys('mon'), moods.keys('t')],
    ['fine', [key], []]);
  assert.deepEqual(anns.graph.select('SELECT ?v { ?e a <urn:data:my_mood%2Fé> ; <urn:data:_version> ?v }'),
    [{ v: literal(2) }]);
  assert.ok(anns.graph.ask(`ASK { ?e ?p ${formatTerm(literal(key))} }`));
  assert.equal(anns.graph.construct('CONSTRUCT WHERE { ?s ?p ?o }').length, 4);
  assert.throws(() => anns.graph.select('SELECT {'), { code: 'invalid' });
  assert.equal(world.relay.requests.length, requests);
  assert.deepEqual([await moods.remove(key), await moods.remove(key)], [true, false]);
  await fails((await world.opener.open('ann', relayUrl)).graph('diary'), 'unsupported');
});

test('numbers and blank nodes keep their spelling through deletions and snapshots', async () => {
  const world = new World();
  const { ann, anns, bobs } = await diary(world);
  const node = statement(blank('0a'), predicate, literal('hi', 'EN'), iri('urn:g'));
  await anns.graph.update(() => ({ insert: [integer('01'), integer('+1'), integer('002'), node] }));
  await anns.graph.update(() => ({ delete: [integer('1')], insert: [integer('+1')] }));
  assert.equal(anns.graph.match({ subject }).length, 2);
  for (let i = 0; i < 3; i++) await putLarge(world, anns);
  await anns.graph.keyValues().remove('large');
  assert.ok(floorOf(world, anns));

  const recovered = await (await world.recover('new', ann.recoveryWords)).graph('diary');
  assert.equal(recovered.graph.toNQuads(), anns.graph.toNQuads());
  assert.match(recovered.graph.toNQuads(), /"\+1".*\n.*"002".*\n_:0a <urn:p> "hi"@en <urn:g> \.\n$/);
  const counts = await bobs.graph.update(graph =>
    ({ delete: [...graph.match(), ...graph.match({ graph: node.graph })] }));
  assert.deepEqual([counts, bobs.graph.toNQuads()], [{ deleted: 3, inserted: 0 }, '']);
});

test('three devices lose and repeat no increment on a lossy network', async () => {
  const world = new World();
  const { ann, anns, bobs } = await diary(world);
  const spaces = [anns, bobs, await (await world.link(ann, 'phone')).graph('diary')];
  const random = seeded('losses');
  world.relay.fault = () => (['lose request', 'lose answer'] as const)[below(random, 4)];
  const increment = (graph: Graph) => {
    const old = graph.match({ subject });
    return { delete: old, insert: [integer(String(Number(old[0]?.object.value ?? 0) + 1))] };
  };
  async function isWritten(write: Promise<unknown>): Promise<boolean> {
    try {
      return await write !== false;
    } catch (error) {
      if (error instanceof UnknownOutcome) return isWritten(error.settle());
      await fails(Promise.reject(error), 'unavailable');
      return false;
    }
  }
  await Promise.all(spaces.map(async ({ graph }) => {
    for (let done = 0; done < 15;) done += Number(await isWritten(graph.update(increment)));
  }));
  world.relay.fault = () => undefined;
  await anns.sync();
  assert.deepEqual(anns.graph.match().map(one => one.object.value), ['45']);
});

test('a snapshot that loses its position keeps the update that took it', async () => {
  const world = new World();
  const { ann, anns, bobs } = await diary(world);
  let appends = 0;
  const floor = (await bobs.who()).position + 2;
  world.relay.before = request =>
    isAppend(request) && ++appends === 2 ? bobs.graph.update(() => ({ insert: [integer('7')] })) : undefined;
  await anns.graph.update(() => ({
    insert: [1, 2, 3].map(() => statement(predicate, predicate, literal(toHex(world.random(350_000))))),
  }));
  assert.ok((floorOf(world, anns) ?? 0) >= floor);
  const { graph } = await (await world.link(ann, 'phone')).graph('diary');
  assert.deepEqual([graph.match().length, graph.match({ subject }).length], [4, 1]);
});

test('a device uploads lost parts with the write key of their time', async () => {
  const world = new World();
  const { anns, bobs } = await diary(world);
  const backup = structuredClone(world.relay.contents);
  await putLarge(world, anns);
  await anns.heal();
  await putLarge(world, anns);
  await putLarge(world, anns);
  world.relay.contents = backup;
  await anns.sync();
  await bobs.sync();
  assert.equal(bobs.graph.keyValues().get('large'), anns.graph.keyValues().get('large') ?? 'missing');
});

test('an altered part is reported, and a full space is compacted', async () => {
  const world = new World();
  const { anns, bobs } = await diary(world);
  await putLarge(world, anns);
  world.relay.fault = ({ path }) => path.includes('parts') ? new Response('other') : undefined;
  await fails(bobs.sync(), 'tampered', (await anns.who()).position);

  let refusals = 1;
  const full = Response.json({ error: { code: 'full' } }, { status: 507 });
  world.relay.fault = request => isAppend(request) && refusals-- > 0 ? full : undefined;
  await bobs.graph.keyValues().put('small', 'fits');
  assert.ok(floorOf(world, bobs));
});

test('quads of RDF/JS are accepted, unless a term cannot be stored', async () => {
  const { anns: { graph } } = await diary(new World());
  const quad = { subject: iri('urn:a'), predicate: iri('urn:b'), graph: { termType: 'DefaultGraph' } } as const;
  await graph.update(() => ({ insert: [{ ...quad, object: literal('c') }] }));
  const directed = { ...literal('x', 'he'), direction: 'rtl' };
  await fails(graph.update(() => ({ insert: [{ ...quad, object: directed }] })), 'invalid');
  assert.throws(() => literal(new Date() as never), { code: 'invalid' });
  assert.equal(graph.toNQuads(), '<urn:a> <urn:b> "c" .\n');
});

test('a full graph shrinks', async () => {
  const world = new World();
  const { anns } = await diary(world);
  await putLarge(world, anns);
  const before = floorOf(world, anns);
  world.relay.bytesMax = 345_000;
  await anns.graph.keyValues().remove('large');
  assert.ok(world.relay.requests.some(({ path }) => path.endsWith('repair=true')));
  assert.ok(floorOf(world, anns) !== before);
});

test('an update that does not fit is refused before its parts are uploaded', async () => {
  const world = new World();
  const { anns } = await diary(world);
  world.relay.bytesMax = 200_000;
  await fails(putLarge(world, anns), 'too-large');
  assert.ok(!world.relay.requests.some(({ path }) => path.includes('parts')));
});

test('unknown content is skipped with a notice, and prevents snapshots', async () => {
  const world = new World();
  const { anns, bobs } = await diary(world);
  const update = (text: string) => ({ type: 3, content: join(bytes(zeros(0)), bytes(utf8(text))) });
  await append(bobs, { type: 99, content: zeros(1) });
  await append(bobs, update('<a:a> <a:a> <a:a> .\n?\n'));
  await append(bobs, update('<a:%> <a:a> "" .\n'));
  await anns.sync();
  assert.deepEqual([world.notices.length, anns.graph.toNQuads()], [2, '<a:%> <a:a> "" .\n']);
  assert.equal(anns.graph.match().length, 1);
  for (let i = 0; i < 3; i++) await putLarge(world, anns);
  assert.equal(floorOf(world, anns), 0);
});

test('an update that would inflate without bounds is skipped', async () => {
  const world = new World();
  const { anns, bobs } = await diary(world);
  await append(bobs, { type: 4, content: join(zeros(32), u64(0), u64(2 ** 40)) });
  await anns.graph.update(() => ({ insert: [integer('1')] }));
  assert.match(world.notices.join(), /skipped.*4 GiB/);
});

test('an update that is written does not fail because the device cannot store its parts', async () => {
  const world = new World();
  const { anns, bobs } = await diary(world);
  const store = world.store('ann');
  const put = store.put.bind(store);
  store.put = (...file) => file[1].startsWith('part') ? Promise.reject(new Error('disk full')) : put(...file);
  await putLarge(world, anns);
  await bobs.sync();
  assert.deepEqual([bobs.graph.keyValues().keys(), world.notices.length], [['large'], 1]);
});

// With backtracking, each of these lines takes minutes.
test('a long malformed line is refused in linear time', () => {
  for (const object of [`"a"${' '.repeat(1_000_000)}`, '_:'.repeat(500_000)]) {
    assert.throws(() => parseLines(utf8(`<a:s> <a:p> ${object}x\n`)), { code: 'malformed' });
  }
});
