/**
 * Measures a node's rules for 10,000 Services with three endpoints each, in its own network namespace (`unshare
 * --net`). Uses the production components, except for the source of the feeds. Prints one line of JSON
 * (`ManyServices`).
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { SubscribedFeed } from '../../node-agent/feeds/subscribed-feed.js';
import { FeedRecords } from '../../node-agent/dns/feed-records.js';
import { MachinePorts } from '../../node-agent/network/services/machine-ports.js';
import { NftServiceRules } from '../../node-agent/network/services/nft-service-rules.js';
import { ServiceFollower } from '../../node-agent/network/services/service-follower.js';
import type { ServiceRules } from '../../node-agent/network/services/service-rules.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import { findSystemExecutable } from '../../runtime/programs/find-executable.js';
import { namespaceFeed } from '../../schemas/messages/namespace-feed.js';
import { endpointSliceFeed, serviceFeed } from '../../schemas/messages/service-feeds.js';
import { zoneFeed } from '../../schemas/messages/zone-feed.js';
import { memoryOf } from '../harness/process-facts.js';
import type { NodeFeed } from '../../schemas/messages/node-link-feeds.js';
import { aService, addressAt, endpointSliceOf, key, SERVICES } from './shop-services.js';

export interface ManyServices {
  readonly loadMs: number;
  /** Time for nft alone to load the same table. */
  readonly bareLoadMs: number;
  readonly changesMs: readonly number[];
  /** Time for similar changes, with a new nft process for each. */
  readonly bareChangesMs: readonly number[];
  /** Increase over the memory used with a single Service. */
  readonly memoryMb: number;
}

const CHANGES = 50;
const TABLE = 'troupe-bench';

/** Measures the time until the latest update has been applied. */
class Noticed {
  #inForce = Promise.withResolvers<void>();

  of(rules: ServiceRules): ServiceRules {
    const noticed = async (work: Promise<void>) => {
      await work;
      this.#inForce.resolve();
    };
    return new Proxy(rules, {
      get: (target, name: keyof ServiceRules) =>
        name === 'load' || name === 'change'
          ? (...fronts: Parameters<ServiceRules['change']>) => noticed(target[name](...fronts))
          : target[name].bind(target),
    });
  }

  async msOf(say: () => void): Promise<number> {
    this.#inForce = Promise.withResolvers();
    const startedAt = performance.now();
    say();
    await this.#inForce.promise;
    return performance.now() - startedAt;
  }
}

/** Measured after a full garbage collection. */
const memoryMb = (): number => {
  globalThis.gc!({ type: 'major', execution: 'sync', flavor: 'last-resort' });
  return memoryOf(process.pid).pssMb;
};

const [services, ends, zones] = [
  new SubscribedFeed(serviceFeed),
  new SubscribedFeed(endpointSliceFeed),
  new SubscribedFeed(zoneFeed),
];
const namespaces = new SubscribedFeed(namespaceFeed);
const records = new FeedRecords({ services, ends, namespaces }, () => Date.now());
const heard: readonly SubscribedFeed<unknown>[] = [services, ends, zones];
const noticed = new Noticed();
const clock = new SystemClock();
const rules = new NftServiceRules(
  {
    table: TABLE,
    pods: '10.200.0.0/22',
    podAddresses: ['10.200.0.1'],
    services: '10.96.0.0/12',
    gateway: '10.200.0.1',
    driver: 'nftables',
  },
  clock,
  silentLogger,
);
const follower = new ServiceFollower({
  feeds: { subscribe: <Item>(feed: NodeFeed<Item>) => heard.find((one) => one.feed === feed) as SubscribedFeed<Item> },
  rules: noticed.of(rules),
  context: { node: 'a', addresses: ['192.0.2.1'] },
  ports: new MachinePorts({ addresses: [], listening: async () => new Set(), onConflictsChanged() {} }),
  checks: { isHealthy: false, record() {}, stop() {} },
  flows: { deleteStale() {}, stop() {} },
  clock,
  logger: silentLogger,
});

function tellAll(count: number): void {
  const all = Array.from({ length: count }, (_, i) => i);
  const page = { kind: 'snapshot', page: 0, pages: 1, position: `all ${count}` } as const;
  ends.receive({
    ...page,
    feed: 'ends',
    replaces: [ends.position],
    items: all.map((i) => [key(i), endpointSliceOf(i, 3)]),
  });
  services.receive({
    ...page,
    feed: 'services',
    replaces: [services.position],
    items: all.map((i) => [key(i), aService(i)]),
  });
}

function changeOne(i: number): void {
  const changed = [[key(i), endpointSliceOf(i, 2)]] as const;
  ends.receive({ kind: 'difference', after: ends.position, position: `change ${i}`, changed, gone: [] });
}

await noticed.msOf(() => tellAll(1));
const emptyMb = memoryMb();
const loadMs = await noticed.msOf(() => tellAll(SERVICES));
const changesMs: number[] = [];
for (let i = 0; i < CHANGES; i++) changesMs.push(await noticed.msOf(() => changeOne(i * 100)));
const fullMb = memoryMb();
if (records.service('shop', 'web-5')?.endpoints.length !== 3)
  throw new Error('the DNS server did not receive the Services');
await follower.stop();

const nft = findSystemExecutable('nft')!;
const timed = (input: string): number => {
  const startedAt = performance.now();
  const { status, stderr } = spawnSync(nft, ['-f', '-'], { input });
  if (status !== 0) throw new Error(`nft: ${stderr.toString().slice(0, 500)}`);
  return performance.now() - startedAt;
};
const text = execFileSync(nft, ['list', 'table', 'inet', TABLE], { encoding: 'utf8', maxBuffer: 100_000_000 });
const bareLoadMs = timed(`delete table inet ${TABLE}\n${text}`);
const bareChangesMs = Array.from({ length: 10 }, (_, i) =>
  timed(`delete element inet ${TABLE} ends4 { ${addressAt('10.96', 5 + i)} . tcp . 80 . 2 }\n`),
);
const found: ManyServices = { loadMs, bareLoadMs, changesMs, bareChangesMs, memoryMb: fullMb - emptyMb };
process.stdout.write(`${JSON.stringify(found)}\n`);
process.exit();
