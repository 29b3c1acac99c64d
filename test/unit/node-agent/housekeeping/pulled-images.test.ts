import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { FileText } from '../../../../node-agent/housekeeping/persisted-text.js';
import { PulledImages } from '../../../../node-agent/housekeeping/pulled-images.js';
import { ManualClock } from '../../../harness/manual-clock.js';

test('the pulled image list persists, omits pre-existing images and is empty if its file is corrupt', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'troupe-images-'));
  t.teardown(() => rm(folder, { recursive: true }));
  const file = join(folder, 'list.json');
  const clock = new ManualClock(1_000);
  const images = new PulledImages(new FileText(file), clock);
  await images.recordPull('nginx', 'a', true);
  await images.recordPull('shop:1', 'b', false);
  await images.used(new Set(['a', 'b']));
  await clock.advance(500);
  await images.recordPull('nginx', 'a', false); // A repeated pull, as with imagePullPolicy Always, changes nothing.
  const known = await new PulledImages(new FileText(file), clock).all();
  t.deepEqual([...known], [['docker.io/library/nginx:latest', { id: 'a', pulledAtMs: 1_000, usedAtMs: 1_000 }]]);
  await images.forget(['docker.io/library/nginx:latest']);
  t.is((await new PulledImages(new FileText(file), clock).all()).size, 0);
  await writeFile(file, '{"x":');
  t.is((await new PulledImages(new FileText(file), clock).all()).size, 0);
});

test('an image requires one of the credentials that pulled it, until it is pulled without any', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'troupe-images-'));
  t.teardown(() => rm(folder, { recursive: true }));
  const images = new PulledImages(new FileText(join(folder, 'list.json')), new ManualClock());
  await images.recordPull('app', 'a', true, 'ann');
  await images.recordPull('app', 'a', false, 'bob');
  t.deepEqual(await images.requiredCredentials('app', 'a'), ['ann', 'bob']);
  t.is(await images.requiredCredentials('app', 'other'), undefined, 'a locally built image with the same name');
  await images.recordPull('app', 'a', false);
  t.is(await images.requiredCredentials('app', 'a'), undefined);
});
