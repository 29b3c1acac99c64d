import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { MemoryBus } from '../../../../bus/memory-bus.js';
import { nodeUpSubject } from '../../../../bus/subjects.js';
import { resolveServiceRange, warnIfServiceRangeChanged } from '../../../../server/cluster/node-service-range.js';
import { resolveNetworkSwitch } from '../../../../server/node/machine-network.js';
import { UpLink } from '../../../../node-agent/node/up-link.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';
import { SeededRandom } from '../../../../simulator/world/seeded-random.js';

function aNode(t: ExecutionContext) {
  const dataDirectory = mkdtempSync(path.join(tmpdir(), 'troupe-node-range-'));
  t.teardown(() => rmSync(dataDirectory, { recursive: true }));
  resolveNetworkSwitch(dataDirectory, undefined, true);
  const [bus, clock, said] = [new MemoryBus(), new ManualClock(), new Array<string>()];
  const link = new UpLink(bus, 'a', new SeededRandom(1));
  const parts = { clock, dataDirectory, progress: { print: (line: string) => void said.push(line) } };
  return {
    ...parts,
    said,
    start: () => resolveServiceRange(link, Promise.resolve(), parts),
    compare: (own: string) => warnIfServiceRangeChanged(link, own, parts),
    host: (answer: () => Promise<string>) => bus.serve(nodeUpSubject('a'), answer),
  };
}

test('a new node waits for a host and logs that once, and later starts need no host', async (t) => {
  const node = aNode(t);
  const starting = node.start();
  await node.clock.advance(20_000);
  const host = node.host(async () => '172.28.0.0/16');
  await node.clock.advance(2_000);
  t.is(await starting, '172.28.0.0/16');
  t.deepEqual(node.said, ['Waiting: failed to register the node: no host is responding']);
  host.unsubscribe();
  t.is(await node.start(), '172.28.0.0/16');
});

test('a node from an earlier release starts without a host, and warns if the Service CIDR differs', async (t) => {
  const node = aNode(t);
  writeFileSync(path.join(node.dataDirectory, 'agent.json'), '{}');
  t.is(await node.start(), '10.96.0.0/12');
  node.host(async () => '172.28.0.0/16');
  await node.compare('172.28.0.0/16');
  t.deepEqual(node.said, []);
  await node.compare('10.96.0.0/12');
  t.regex(node.said.join(), /the cluster now uses 172\.28\.0\.0\/16\. Reset the node with: .*down .*--purge/);
});
