/** A cluster runs for 400 days, in jumps. It creates and deletes objects, and restarts now and then. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { World } from '../../../simulator/world/world.js';
import { runInWorld } from '../run-story.js';
import type { SeedReport } from '../simulation-kinds.js';
import { AgingCluster, DAY_MS, HOUR_MS, type RenewalCheck } from './aging-cluster.js';
import { startMemberAgent, startMonitoring } from './aging-features.js';
import { startFleet } from './aging-fleet.js';
import { startHostAndGateway } from './aging-gateway.js';
import { startIngressProxy } from './aging-ingress-proxy.js';
import { startPod } from './aging-pod.js';
import { checkWindows } from './check-windows.js';
import { churn, create } from './churn.js';
import { Credentials } from './credentials.js';

const DAYS = 400;
const ROUNDS = 3;
/** A jump counts as one hour of a guard's age. These are enough for a reservation to be reclaimed and its guard to go. */
const JUMPS_PER_ROUND = 28;
const COMPONENTS = [startFleet, startHostAndGateway, startIngressProxy, startPod, startMemberAgent, startMonitoring];

export async function runAgingSimulation(seed: number): Promise<SeedReport> {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-aging-'));
  try {
    const cluster = new AgingCluster(new World(seed), directory);
    return { ...(await runInWorld(cluster.world, (count) => story(cluster, count))), commits: cluster.commits };
  } finally {
    rmSync(directory, { recursive: true });
  }
}

async function story(cluster: AgingCluster, count: (fault: string) => void): Promise<void> {
  const { world, store } = cluster;
  const [credentials, random] = [new Credentials(cluster), world.random('story')];
  await credentials.createCas();
  await cluster.start();
  await credentials.deployExtension();
  const checks: RenewalCheck[] = [() => credentials.check()];
  for (const start of COMPONENTS) checks.push(await start(cluster));
  const stuck = await create(cluster, 'namespaces', { name: 'stuck', finalizers: ['example.test/stuck'] });
  await cluster.process.client.delete('namespaces', 'stuck');
  await create(cluster, 'nodes', { name: 'cordoned' }, { spec: { unschedulable: true } });
  await store.setGuards('pods', new Map([['node/cordoned', 'bidder']]));
  let first: ReadonlyMap<string, number> | undefined;
  for (let round = 1; round <= ROUNDS; round++) {
    const deleted = await churn(cluster, round);
    // The CAs are renewed in the second round, which a restart would hide.
    const crashAt = round === 2 ? 0 : random.between(1, 20);
    for (let jump = 1; jump <= JUMPS_PER_ROUND; jump++) {
      await cluster.pass((DAYS * DAY_MS) / ROUNDS / JUMPS_PER_ROUND + random.between(0, HOUR_MS));
      for (const check of checks) await check();
      if (jump === crashAt) {
        count('control plane crash');
        await cluster.start();
      }
      for (const guard of [`closed/${stuck}`, 'node/cordoned', ...(jump <= 24 ? [`closed/${deleted}`] : [])])
        cluster.expect(
          'a guard stays while it is needed',
          await store.guard('pods', guard),
          `${guard} is gone after ${jump} jumps`,
        );
    }
    const links = cluster.process.links().join();
    cluster.expect('exactly the existing nodes have links', links === 'cordoned', links);
    const sizes = await measureStore(cluster);
    first ??= sizes;
    for (const [name, size] of sizes) {
      // A log is trimmed when it is written, so it has the changes of its last minutes.
      const sizeMax = (first.get(name) ?? 0) * (name === 'log entries' ? 1.2 : 1);
      cluster.expect('the store is bounded', size <= sizeMax, `${name} grew from ${first.get(name)} to ${size}`);
    }
    world.trace.add(`round ${round}: ${cluster.commits} commits, ${sizes.get('log entries')} log entries`);
  }
  // A jump outlasts credentials that live for an hour. Short steps show that they are renewed before they expire.
  for (let step = 0; step < 7; step++) {
    await cluster.pass(9 * 60_000);
    for (const check of checks) await check();
  }
  await checkWindows(cluster);
}

async function measureStore({ store }: AgingCluster): Promise<ReadonlyMap<string, number>> {
  const sizes = new Map<string, number>();
  const add = (name: string, size: number) => sizes.set(name, (sizes.get(name) ?? 0) + size);
  for (const [type, { revision }] of await store.newest(await store.types())) {
    add(`guards of ${type}`, (await store.guards(type)).size);
    for await (const page of store.load(type)) add(type, page.length);
    const log = await store.readLog(type, 0, 1);
    add('log entries', log.kind === 'behind' ? revision - log.oldest + 1 : revision);
  }
  return sizes;
}
