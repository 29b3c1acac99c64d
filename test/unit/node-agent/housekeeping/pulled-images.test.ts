import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { FileText } from '../../../../node-agent/housekeeping/persisted-text.js';
import { PulledImages } from '../../../../node-agent/housekeeping/pulled-images.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('the pulled image list persists, omits pre-existing images and is empty if its file is corrupt', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'troupe-images-'));
  t.teardown(() => rm(folder, { recursive: true }));
  const file = join(folder, 'list.json');
  const clock = new ManualClock(1_000);
  const images = new PulledImages(new FileText(file), clock);
  await images.recordPull('nginx', 'a', undefined);
  await images.recordPull('shop:1', 'b', 'b');
  await images.used(new Set(['a', 'b']));
  await clock.advance(500);
  await images.recordPull('nginx', 'a', 'a'); // A repeated pull, as with imagePullPolicy Always, changes nothing.
  const known = await new PulledImages(new FileText(file), clock).all();
  t.deepEqual([...known], [['docker.io/library/nginx:latest', { id: 'a', pulledAtMs: 1_000, usedAtMs: 1_000 }]]);
  await images.forget('a');
  t.is((await new PulledImages(new FileText(file), clock).all()).size, 0);
  await writeFile(file, '{"x":');
  t.is((await new PulledImages(new FileText(file), clock).all()).size, 0);
});

test('an image requires one of the credentials that pulled it, until it is pulled without any', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'troupe-images-'));
  t.teardown(() => rm(folder, { recursive: true }));
  const images = new PulledImages(new FileText(join(folder, 'list.json')), new ManualClock());
  await images.recordPull('app', 'a', undefined, 'ann');
  await images.recordPull('app', 'a', 'a', 'bob');
  t.deepEqual(await images.requiredCredentials('app', 'a'), ['ann', 'bob']);
  t.is(await images.requiredCredentials('app', 'other'), undefined, 'a locally built image with the same name');
  await images.recordPull('app', 'a', 'a');
  t.is(await images.requiredCredentials('app', 'a'), undefined);
});

function inMemory(text = '{}') {
  const [file, clock] = [{ text }, new ManualClock(1_000)];
  const list = {
    exists: () => true,
    read: async () => file.text,
    write: async (next: string) => void (file.text = next),
  };
  const keys = () => Object.keys(JSON.parse(file.text)).sort();
  return { file, clock, keys, images: new PulledImages(list, clock) };
}

const SHOP = 'docker.io/library/shop:latest';
const DIGEST = `shop@sha256:${'0'.repeat(64)}`;

test('a list of version 0.1.0 opens, and that version still finds the current image under its name', async (t) => {
  const old = { id: 'a', pulledAtMs: 1, usedAtMs: 2, by: ['ann'] };
  const { images, file } = inMemory(JSON.stringify({ [SHOP]: old }));
  await images.recordPull('shop', 'b', 'a', 'bob');
  t.deepEqual(JSON.parse(file.text), {
    [SHOP]: { id: 'b', pulledAtMs: 1_000, usedAtMs: 0, by: ['bob'] },
    [`${SHOP} a`]: old,
  });
});

test('a tag that returns to an earlier image leaves one entry for each image', async (t) => {
  const { images, keys } = inMemory();
  for (const [id, previousId] of [['a'], ['b', 'a'], ['a', 'b']]) await images.recordPull('shop', id!, previousId);
  t.deepEqual(keys(), [SHOP, `${SHOP} b`]);
});

test('a tag that the user has pulled or rebuilt stays theirs when the agent pulls a newer image', async (t) => {
  const { images, keys } = inMemory();
  await images.recordPull('shop', 'a', undefined);
  await images.recordPull('shop', 'b', 'built');
  await images.recordPull('shop', 'c', 'b');
  t.deepEqual(keys(), [`${SHOP} a`, `${SHOP} b`, `${SHOP} c`]);
});

test('a private image needs its credentials also by digest or ID, and after its tag has moved', async (t) => {
  const { images } = inMemory();
  await images.recordPull('shop', 'a', undefined, 'ann');
  await images.recordPull('shop', 'b', 'a');
  for (const name of [DIGEST, 'sha256:abc']) t.deepEqual(await images.requiredCredentials(name, 'a'), ['ann']);
  t.is(await images.requiredCredentials('tagged-by-user', 'a'), undefined);
  await images.recordPull(DIGEST, 'a', 'a', 'bob');
  t.deepEqual(await images.requiredCredentials(DIGEST, 'a'), ['ann', 'bob']);
});

test('images that the runtime no longer has are forgotten, except for the newest 1,000 private ones', async (t) => {
  const entry = (id: string, by?: string[]) => [id, { id, pulledAtMs: 0, usedAtMs: 0, by }];
  const secret = Array.from({ length: 1_001 }, (_, i) => entry(`private-${i}`, ['ann']));
  const { images, keys, clock } = inMemory(
    JSON.stringify(Object.fromEntries([entry('gone'), entry('here'), ...secret])),
  );
  await images.recordPull('shop', 'pulled during the listing', undefined);
  await images.forgetMissing(new Set(['here']), clock.now());
  t.deepEqual(keys(), [SHOP, 'here', ...secret.slice(1).map(([id]) => id as string)].sort());
});
