import test from 'ava';
import { recordSkippedItems } from '../../../harness/stage/skipped-items.js';
import { oversizedPods } from '../../../../actors/node-links/oversized-pods.js';
import { nodeDownSubject } from '../../../../bus/subjects.js';
import { UpLink } from '../../../../node-agent/node/up-link.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import type { CacheEntry } from '../../../../runtime/views/resource-cache.js';
import type { DesiredPods } from '../../../../schemas/messages/node-link.js';
import { asHolder, startLinkStage } from './link-stage.js';

test.serial(
  'a snapshot withholds the pods that do not fit, and they keep running, also on an outdated agent',
  async (t) => {
    const skipped = recordSkippedItems(t);
    const stage = await startLinkStage();
    const containers = [{ name: 'c', image: 'app:1', workingDir: `/${'x'.repeat(2_900_000)}` }];
    const names = ['a', 'b', 'c', 'd', 'e', 'small'];
    for (const name of names) await stage.createPod(name, 'node-a', name === 'small' ? {} : { containers });
    await stage.until(() => names.every((name) => stage.pod(name)?.status?.phase === 'Running'));
    let desired: DesiredPods | undefined;
    stage.bus.subscribe(
      nodeDownSubject('node-a'),
      (message) => (desired ??= (message as { desired?: DesiredPods }).desired),
    );
    await stage.clock.advance(10_000);
    await new UpLink(stage.bus, 'node-a', new SystemRandom()).ask('heartbeat', {
      ...(await asHolder(stage.bus, 'node-a')),
      desiredRevision: 999_999,
    });
    t.deepEqual([desired?.pods.length, desired?.withheld?.length, skipped.size], [5, 1, 1]);
    t.true(desired?.pods.some(({ metadata }) => metadata.name === 'small'));
    await stage.clock.advance(40_000);
    const running = await stage.fleet.machines.get('node-a')!.runtime.list();
    t.is(running.containers.filter(({ state }) => state === 'running').length, 6);

    const node = stage.node('node-a')!;
    const nodeInfo = { ...node.status!.nodeInfo!, kubeletVersion: 'v1.37.0+troupe.0.2.0' };
    const outdated = { ...node, status: { ...node.status, nodeInfo, declaredFeatures: [] } };
    const reply = await new UpLink(stage.bus, 'node-a', new SystemRandom()).ask('register', {
      node: outdated,
      ...(await asHolder(stage.bus, 'node-a')),
    });
    t.deepEqual([reply.desired.pods.length, reply.desired.withheld], [6, undefined]);
  },
);

test("many small pods of one namespace do not displace another namespace's larger one", (t) => {
  const entryOf = (namespace: string, length: number) => ({ namespace, bytes: { length } }) as CacheEntry;
  const entries = [...Array.from({ length: 200 }, () => entryOf('flood', 100_000)), entryOf('quiet', 1_000_000)];
  t.deepEqual(new Set([...oversizedPods(entries)].map(({ namespace }) => namespace)), new Set(['flood']));
});
