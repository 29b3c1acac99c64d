import test from 'ava';
import { ImageCleaner, type ImageCleanerDependencies } from '../../../../node-agent/housekeeping/image-cleaner.js';
import { PulledImages } from '../../../../node-agent/housekeeping/pulled-images.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { ManualClock } from '../../../harness/manual-clock.js';

test('an image used by a container is kept even if the agent does not know its pod yet', async (t) => {
  const clock = new ManualClock();
  const pulled = new PulledImages({ exists: () => false, read: async () => '{}', write: async () => {} }, clock);
  const images = ['used', 'unused'].map((id) => ({ id, names: [`docker.io/library/${id}:1`], sizeBytes: 1 }));
  for (const { id, names } of images) await pulled.recordPull(names[0]!, id, true);
  clock.jump(3_600_000);
  const removed: string[] = [];
  const runtime = {
    list: async () => ({ sandboxes: [], containers: [{ imageId: 'used' }] }),
    listImages: async () => images,
    removeImage: async (name: string) => void removed.push(name),
  };
  const parts = { runtime, pulled, clock, logger: silentLogger, disk: async () => undefined, pods: () => [] };
  await new ImageCleaner(parts as unknown as ImageCleanerDependencies).removeUnused();
  t.deepEqual(removed, ['docker.io/library/unused:1']);
});
