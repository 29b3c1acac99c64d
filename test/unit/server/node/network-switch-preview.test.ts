import test from 'ava';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { previewNetworkSwitch } from '../../../../server/node/network-switch-preview.js';
import { FeedSubscriptions } from '../../../../node-agent/feeds/feed-subscriptions.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { SeededRandom } from '../../../../simulator/world/seeded-random.js';

/** Returns what is printed at startup after the agent receives these feeds. */
async function saidOf(told: Readonly<Record<string, object>>, isMultiNode = false): Promise<readonly string[]> {
  const [clock, said] = [new ManualClock(), new Array<string>()];
  const feeds = new FeedSubscriptions({ bus: new MemoryBus(), clock, random: new SeededRandom(1) }, () => {});
  const telling = previewNetworkSwitch(feeds, {
    clock,
    isMultiNode,
    progress: { print: (line) => void said.push(line) },
  })();
  const page = { kind: 'snapshot', replaces: [''], position: '1', page: 0, pages: 1 } as const;
  for (const [feed, items] of Object.entries(told))
    feeds.receiveDirect({ ...page, feed, items: Object.entries(items) });
  await clock.advance(5_000);
  await telling;
  return said;
}

const port = { name: '', protocol: 'TCP', port: 80 };
const inner = { type: 'ClusterIP', ports: [port] };

test('the preview lists only node ports and the ports of load balancers and external IPs', async (t) => {
  const services = {
    'shop/web': { type: 'LoadBalancer', ports: [{ ...port, nodePort: 30_080 }] },
    'shop/db': inner,
    'shop/names': { type: 'NodePort', ports: [{ ...port, protocol: 'UDP', nodePort: 30_053 }] },
    'shop/old': { ...inner, externalIPs: ['192.0.2.7'] },
  };
  t.deepEqual(await saidOf({ services }), [
    '--network on would open these ports on this machine: shop/names (30053/UDP), shop/old (80/TCP at 192.0.2.7), shop/web (30080/TCP, 80/TCP).',
  ]);
});

test('in a multi-node cluster, the preview lists each policy of the local pods once', async (t) => {
  const policies = { on: true, 'pod 1': { in: ['in/shop/closed'] }, 'in/shop/closed': [], 'out/shop/closed': [] };
  t.deepEqual(await saidOf({ services: { 'shop/db': inner }, policies }, true), [
    '--network on would enforce these NetworkPolicies: shop/closed.',
  ]);
});

test('if the hosts send no feeds, startup continues without a preview', async (t) =>
  t.deepEqual(await saidOf({}, true), []));
