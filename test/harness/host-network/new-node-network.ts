/**
 * Opens the network of a new node in the data directory given as the argument, tests its data path, and prints what the
 * node would print. A socket stands in for the API. driver-fallback.test.ts runs this in its own network namespace.
 */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { MemoryBus } from '../../../bus/memory-bus.js';
import { FeedSubscriptions } from '../../../node-agent/feeds/feed-subscriptions.js';
import { NodeFirewall } from '../../../node-agent/network/firewall/node-firewall.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { SystemRandom } from '../../../runtime/process/random.js';
import { API_SERVICE_KEY, apiServiceOf, DEFAULT_SERVICE_RANGE } from '../../../schemas/addresses/service-ranges.js';
import type { FeedName } from '../../../schemas/messages/node-link-feeds.js';
import { endpointSliceFeed, serviceFeed } from '../../../schemas/messages/service-feeds.js';
import { openDataPath } from '../../../server/node/machine-data-path.js';
import { openNetwork } from '../../../server/node/machine-network.js';
import { until } from '../deadlines.js';

const [clock, bus, api] = [new SystemClock(), new MemoryBus(), apiServiceOf(DEFAULT_SERVICE_RANGE)];
const progress = { print: (line: string) => void process.stdout.write(`${line}\n`) };
const deps = { dataDirectory: process.argv[2]!, clusterId: 'fallback', bus, clock, logger: silentLogger, progress };
const feeds = new FeedSubscriptions({ bus, clock, random: new SystemRandom() }, () => {});

function publish<Item>(feed: FeedName<Item>, items: readonly (readonly [string, Item])[]): void {
  const subscribed = feeds.subscribe(feed);
  const page = { replaces: [subscribed.position], position: '1', page: 0, pages: 1, items };
  subscribed.receive({ kind: 'snapshot', feed: feed.name, ...page });
}

const firewall = await NodeFirewall.open(deps);
const network = (await openNetwork({ ...deps, firewall, network: 'on', serviceRange: DEFAULT_SERVICE_RANGE }))!;
await network.follow(feeds, 'a', async ({ gateway }) => {
  const endpoint = { address: gateway, port: 6_443 };
  const server = createServer((socket) => socket.on('error', () => {}));
  await once(server.listen(endpoint.port, endpoint.address), 'listening');
  return { node: 'a', addresses: [], api: { ...api, endpoint } };
});
const ports = [{ name: 'https', protocol: 'TCP', port: api.port }] as const;
publish(serviceFeed, [[API_SERVICE_KEY, { type: 'ClusterIP', clusterIPs: [api.host], ports }]]);
publish(endpointSliceFeed, []);
await until(
  async () => network.tested!.problem(),
  (problem) => problem === undefined,
);
const dataPath = await openDataPath(network, { address: undefined, isExternal: false }, () => {}, deps);
await dataPath.monitor.test();
await dataPath.stop();
await network.stop();
process.exit();
