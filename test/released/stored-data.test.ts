import test from 'ava';
import { whyNoRedis } from '../harness/cluster/redis-server.js';
import { aGateway } from '../harness/stage/on-stage.js';
import { allObjects } from '../harness/releases/all-objects.js';
import { changesOf, isWrittenAfterListing } from './changes.js';
import { objectsOf, releases, type Setting } from '../harness/releases/release.js';
import { withoutControllers } from '../contract/released-stores.js';

test('there are released versions to compare with', (t) => t.true(releases.includes('531b6ce')));

for (const release of releases) {
  for (const setting of ['embedded', 'redis'] as const) {
    const why = setting === 'redis' ? whyNoRedis() : undefined;
    const title = `every object that ${release} stored (${setting}) is there as it was, before any controller runs`;
    if (why) test.skip(`${title} (skipped: ${why})`, () => {});
    else test(title, (t) => isWhole(t, release, setting));
  }
}

async function isWhole(t: Parameters<typeof withoutControllers>[0], release: string, setting: Setting): Promise<void> {
  const ask = aGateway(await withoutControllers(t, release, setting));
  const found = await allObjects(ask);
  const before = objectsOf(release, setting);
  t.true(before.length > 100);
  t.deepEqual(
    changesOf(before, found).filter((change) => !isWrittenAfterListing(release, change)),
    [],
  );
  // Clients compare resourceVersions only for equality, but one that a client saved for a watch must never be reused
  // for a different state.
  const written = await ask('POST', '/api/v1/namespaces', { metadata: { name: 'written-later' } });
  t.is(written.status, 201, written.body.message);
  const newest = Math.max(...before.map(({ metadata }) => Number(metadata.resourceVersion)));
  t.true(Number(written.body.metadata.resourceVersion) > newest);
}
