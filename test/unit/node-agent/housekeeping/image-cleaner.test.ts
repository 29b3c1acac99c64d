import test from 'ava';
import { ImageCleaner, type ImageCleanerDependencies } from '../../../../node-agent/housekeeping/image-cleaner.js';
import { PulledImages } from '../../../../node-agent/housekeeping/pulled-images.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { REQUEST_ANNOTATION } from '../../../../schemas/sites/image-pulls.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

test('an image used by a container is kept even if the agent does not know its pod yet', async (t) => {
  const clock = new ManualClock();
  const pulled = new PulledImages({ exists: () => false, read: async () => '{}', write: async () => {} }, clock);
  const images = ['used', 'unused'].map((id) => ({ id, names: [`docker.io/library/${id}:1`], sizeBytes: 1 }));
  for (const { id, names } of images) await pulled.recordPull(names[0]!, id, undefined);
  clock.jump(3_600_000);
  const removed: string[] = [];
  const runtime = {
    list: async () => ({ sandboxes: [], containers: [{ imageId: 'used' }] }),
    listImages: async () => images,
    removeImage: async (name: string) => void removed.push(name),
  };
  const parts = { runtime, pulled, clock, logger: silentLogger, disk: async () => undefined, pods: () => [] };
  await new ImageCleaner(parts as unknown as ImageCleanerDependencies).removeUnused();
  t.deepEqual(removed, ['unused']);
});

/** The node has run `shop:1` to `shop:3` in turn, and has pulled `shop:4` and `shop:5` since. */
async function afterUpdates(isInSite: boolean) {
  const clock = new ManualClock();
  const pulled = new PulledImages({ exists: () => false, read: async () => '{}', write: async () => {} }, clock);
  const ids = ['removed:1', 'shop:1', 'shop:2', 'shop:3', 'shop:4', 'shop:5'];
  for (const id of ids) {
    await pulled.recordPull(id, id, undefined);
    if (id < 'shop:4') await pulled.used(new Set([id]));
    clock.jump(id === 'removed:1' ? 2 * 86_400_000 : 3_600_000);
  }
  const state = { containers: [{ imageId: 'shop:3' }], requested: [] as string[], ids };
  const runtime = {
    list: async () => ({ sandboxes: [], containers: state.containers }),
    listImages: async () => state.ids.map((id) => ({ id, names: [id], sizeBytes: 1 })),
    removeImage: async (name: string) => void (state.ids = state.ids.filter((id) => !name.endsWith(id))),
  };
  const pods = () => {
    const request = { images: state.requested.map((image) => ({ image })), secrets: [], template: '' };
    return [{ pod: { metadata: { annotations: { [REQUEST_ANNOTATION]: JSON.stringify(request) } } }, stopped: true }];
  };
  const parts = {
    runtime,
    pulled,
    clock,
    pods,
    logger: silentLogger,
    disk: async () => undefined,
    machine: { isInSite },
  };
  const cleaner = new ImageCleaner(parts as unknown as ImageCleanerDependencies);
  const left = (includesRetained = false) => cleaner.removeUnused({ includesRetained }).then(() => state.ids);
  return { state, left };
}

test('a node in a site keeps the previous, the requested and the newest image, until pods would be evicted', async (t) => {
  const { state, left } = await afterUpdates(true);
  state.requested = ['shop:4'];
  t.deepEqual(await left(), ['shop:2', 'shop:3', 'shop:4', 'shop:5']);
  state.requested = [];
  t.deepEqual(await left(), ['shop:2', 'shop:3', 'shop:5']);
  t.deepEqual(await left(true), ['shop:3']);
});

test('a node in a site keeps the current and the previous image between a pod and its replacement', async (t) => {
  const { state, left } = await afterUpdates(true);
  state.containers = [];
  t.deepEqual(await left(), ['shop:2', 'shop:3', 'shop:5']);
});

test('a node without a site keeps only the images in use', async (t) => {
  t.deepEqual(await (await afterUpdates(false)).left(), ['shop:3']);
});

/** The agent has pulled the image `old` under all of `names`. */
async function withImage(names: readonly string[], stored: readonly string[], wanted: readonly string[] = []) {
  const clock = new ManualClock();
  const pulled = new PulledImages({ exists: () => false, read: async () => '{}', write: async () => {} }, clock);
  for (const name of names) await pulled.recordPull(name, 'old', undefined);
  clock.jump(3_600_000);
  const removed: string[] = [];
  const runtime = {
    list: async () => ({ sandboxes: [], containers: [] }),
    listImages: async () => [{ id: 'old', names: stored, sizeBytes: 1 }],
    image: async () => ({ id: 'built after the listing' }),
    removeImage: async (name: string) => void removed.push(name),
  };
  const pods = () => wanted.map((image) => ({ pod: { spec: { containers: [{ name: 'c', image }] } }, stopped: false }));
  const parts = { runtime, pulled, clock, pods, logger: silentLogger, disk: async () => undefined };
  await new ImageCleaner(parts as unknown as ImageCleanerDependencies).removeUnused();
  return removed;
}

test('a tag that the user has moved to a new build since the listing is not removed', async (t) => {
  t.deepEqual(await withImage(['shop:1', 'shop:2'], ['shop:1', 'shop:2']), ['old']);
});

test('an image is kept for a pod that names both its tag and its digest', async (t) => {
  const digest = `@sha256:${'0'.repeat(64)}`;
  t.deepEqual(await withImage([`shop:1${digest}`], [`shop${digest}`], [`shop:1${digest}`]), []);
  t.deepEqual(await withImage([`shop:1${digest}`], [`shop${digest}`]), ['old']);
});
