import test from 'ava';
import { sleep } from '../../../../runtime/process/clock.js';
import { kindByType } from '../../../../schemas/kind-registry.js';
import { freshness as limits } from '../../../../schemas/limits.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { settle } from '../../../harness/stage/manual-clock.js';
import { FeedStage, TYPE } from './feed-stage.js';

test('a version whose conversion timed out is served once the conversion finishes', async (t) => {
  const stage = new FeedStage();
  await (await stage.writer()).put('a');
  const reader = await stage.reader();
  const version = {
    definition: { ...kindByType(TYPE)!, version: 'v2' },
    async convert(objects: readonly KubeObject[]) {
      await sleep(stage.clock, limits.conversionMs + 1_000);
      return objects;
    },
  };
  const first = t.throwsAsync(
    reader.caches.converted(version, () => {}),
    { message: /timed out converting/ },
  );
  for (let i = 0; i < 5; i++) await settle();
  await stage.clock.advance(limits.conversionMs + 2_000);
  await first;
  const cache = await reader.caches.converted(version, () => {});
  t.is(cache.size, 1);
});
