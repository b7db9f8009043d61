import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { realEnvironment } from '../src/device/environment.js';
import { openFileStore } from '../src/device/file-store.js';
import { opener } from '../src/opening.js';
import { fails, relayUrl, World } from './world.js';

function temporary(context: TestContext): string {
  const folder = mkdtempSync(join(tmpdir(), 'quil-test-'));
  context.after(() => rmSync(folder, { recursive: true }));
  return folder;
}

test('files outlast a client, belong to their owner, and report a wrong bit', async context => {
  const folder = temporary(context);
  const first = await openFileStore(folder);
  await first.put('space', 'head', Uint8Array.of(1, 2));
  await first.close();
  await fails(first.put('space', 'late', Uint8Array.of(1)), 'locked');

  const store = await openFileStore(folder);
  assert.deepEqual([await store.names('space'), await store.get('space', 'head')], [['head'], Uint8Array.of(1, 2)]);
  const file = join(folder, 'quil-private/data/space/head');
  assert.equal(statSync(file).mode & 0o077, 0);
  writeFileSync(file, readFileSync(file).with(33, 3));
  await fails(store.get('space', 'head'), 'damaged');
  writeFileSync(join(folder, 'notes.txt'), 'mine');
  await store.clear();
  assert.deepEqual([await store.names('space'), readFileSync(join(folder, 'notes.txt'), 'utf8')], [[], 'mine']);
});

test('only a folder that did not exist gets a new user when it is opened', async context => {
  const [empty, { relay }] = [temporary(context), new World()];
  const clients = opener(openFileStore, store => ({ ...realEnvironment(store, () => {}), fetch: relay.fetch }));
  const missing = join(empty, 'keys');
  await fails(clients.open(empty, relayUrl), 'not-found');
  assert.equal(await clients.exists(missing), false);
  const me = await clients.open(missing, relayUrl);
  assert.ok(me.recoveryWords && await me.isPersistent);
  await me.close();
  await fails(clients.create(missing, relayUrl), 'exists');
  await clients.erase(missing);
  await fails(clients.open(missing, relayUrl), 'not-found');
});

test('one client holds a folder, until it closes or its process ends', async context => {
  const folder = temporary(context);
  const module = new URL('../src/device/file-store.js', import.meta.url).href;
  const script = `await (await import(${JSON.stringify(module)})).openFileStore(process.argv[1])`;
  const openElsewhere = () => spawnSync(process.execPath, ['--input-type=module', '-e', script, folder]).status;
  assert.equal(openElsewhere(), 0);
  const store = await openFileStore(folder);
  await fails(openFileStore(folder), 'locked');
  assert.equal(openElsewhere(), 1);
  await store.close();
  await openFileStore(folder);
});
