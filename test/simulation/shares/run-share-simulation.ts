/** Simulates fair shares, gang reservations and ScoringPolicies on three hosts, and kills the auctioneer's host. */
// Loaded before the simulation starts, because reading a file takes real time that the seed does not control.
import '../../../actors/scheduler/policies/queue-rules.js';
import '../../../actors/scheduler/policies/scoring-tables.js';
import { schedulingDefinitions } from '../../../schemas/scheduling/scheduling-definitions.js';
import { World } from '../../../simulator/world/world.js';
import { fairAllocation, nextInTurn, type Tenant } from '../../reference/model/drf-model.js';
import { FullWorld } from '../full/full-world.js';
import type { SeedReport } from '../simulation-kinds.js';
import { ShareUsers } from './share-users.js';

const GROUP = '/apis/scheduling.troupe.dev/v1';
const CAPACITY = { cpu: 12 };
const RESERVATION_MS = 20_000;
const TABLE_MS = 6_000;
/** Covers a failover and the latency of a few writes. */
const SLACK_MS = 6_000;

export async function runShareSimulation(seed: number): Promise<SeedReport> {
  const world = new World(seed);
  const fail = (error: unknown) => world.fail(error instanceof Error ? error : new Error(String(error)));
  const cluster = new FullWorld(world, { hosts: 3, gateways: 1, machines: 3 });
  let isOver = false;
  process.on('unhandledRejection', fail);
  story(new ShareUsers(cluster)).then(() => (isOver = true), fail);
  await world.run(() => isOver).finally(() => process.off('unhandledRejection', fail));
  const { steps, elapsedMs: virtualMs, failure, trace } = world;
  const { commits, counts: faults } = cluster.audit;
  return { seed, steps, failure, virtualMs, commits, faults, lastLines: trace.lines, digest: trace.digest() };
}

async function story(users: ShareUsers): Promise<void> {
  const weights = users.chance.pick([
    [1, 2, 3],
    [1, 1, 4],
    [1, 4, 1],
  ]);
  const tenants = weights.map((weight, i): Tenant => ({ name: `team-${i}`, weight, request: { cpu: 1 } }));
  await users.start();
  for (const definition of schedulingDefinitions) {
    const draft = { ...definition, metadata: { name: definition.metadata.name } };
    await users.write('POST', '/apis/apiextensions.k8s.io/v1/customresourcedefinitions', draft);
  }
  for (const { name } of tenants) await users.write('POST', '/api/v1/namespaces', { metadata: { name } });
  const spec = {
    fairShares: { weights: Object.fromEntries(tenants.map(({ name, weight }) => [name, weight])) },
    gangReservation: { maxSeconds: RESERVATION_MS / 1000 },
  };
  await users.write('POST', `${GROUP}/queuepolicies`, policy('QueuePolicy', 'default', spec));
  await expiringTable(users);
  await competition(users, tenants);
  await boundedReservation(users);
}

const policy = (kind: string, name: string, spec: object) => ({
  apiVersion: 'scheduling.troupe.dev/v1',
  kind,
  metadata: { name },
  spec,
});

/** The publisher's clock is wrong, and the hosts' clocks are set back while the table is valid. */
async function expiringTable(users: ShareUsers): Promise<void> {
  const { world, hosts } = users.cluster;
  const spec = { weight: 10, validForSeconds: TABLE_MS / 1000 };
  await users.write('POST', `${GROUP}/scoringpolicies`, policy('ScoringPolicy', 'power', spec));
  await users.cluster.sleep(2_000);
  const status = {
    nodes: { 'node-3': 100 },
    renewTime: users.chance.pick(['2001-01-01T00:00:00Z', '2101-01-01T00:00:00Z']),
  };
  await users.write('PATCH', `${GROUP}/scoringpolicies/power/status`, { status });
  await users.cluster.sleep(500);
  for (let i = 0; i < 2; i++)
    if ((await users.place('team-1')) !== 'node-3') world.broken('a valid table counts', 'a pod avoided its node');
  for (const { life } of hosts.values()) life!.clockOffsetMs = -60_000;
  await users.cluster.sleep(TABLE_MS);
  if ((await users.place('team-0')) === 'node-3')
    world.broken('an expired table counts as zero', 'a pod chose the fullest node');
  for (const { life } of hosts.values()) life!.clockOffsetMs = 0;
}

/** One namespace has filled the cluster, and submits a new pod whenever one finishes. The others wait. */
async function competition(users: ShareUsers, tenants: readonly Tenant[]): Promise<void> {
  const { world } = users.cluster;
  const allocation = () => Object.fromEntries(tenants.map(({ name }) => [name, users.running(name).length]));
  while (users.running().length < CAPACITY.cpu) await users.place('team-0');
  const failoverAt = users.chance.pick([2, 5, 8]);
  for (const [i, oldest] of users.running().entries()) {
    for (const { name } of tenants) while (users.waiting(name).length < 2) await users.submit(name);
    await users.cluster.sleep(300 + users.chance.next() * 500);
    if (i === failoverAt) users.killAuctioneer();
    const [owner, before] = [oldest.metadata.namespace!, allocation()];
    before[owner]!--;
    await users.remove(oldest);
    await users.submit('team-0');
    await users.until('freed capacity is used', () => users.running().length === CAPACITY.cpu);
    const after = allocation();
    const isInTurn = nextInTurn(tenants, before, CAPACITY).some(({ name }) => after[name]! > before[name]!);
    if (!isInTurn) world.broken('the lowest weighted share goes first', JSON.stringify({ before, after }));
  }
  const [actual, fair] = [allocation(), fairAllocation(tenants, CAPACITY)];
  if (tenants.some(({ name }) => Math.abs(actual[name]! - fair[name]!) > 1))
    world.broken('namespaces converge to their weighted shares', JSON.stringify({ actual, fair }));
  for (const pod of users.waiting()) await users.remove(pod);
}

/** A gang needs the whole cluster, but most pods never finish. */
async function boundedReservation(users: ShareUsers): Promise<void> {
  const { cluster } = users;
  const { world } = cluster;
  const isFull = () => users.running().length === CAPACITY.cpu;
  const replaceOne = async () => {
    await users.remove(users.running()[0]!);
    await users.submit('team-2');
  };
  for (let i = 0; i < 3; i++) await users.submit('default', 4, 3);
  const endMs = world.elapsedMs + RESERVATION_MS;
  await users.until('a gang that could fit gets the reservation', () => users.hasReservation);
  await replaceOne();
  await cluster.sleep(9_000 + users.chance.next() * 3_000);
  users.killAuctioneer();
  await cluster.sleep(endMs - world.elapsedMs - 2_000);
  if (isFull()) world.broken('freed capacity is kept for the gang', 'a small pod took it');
  await cluster.sleep(2_000 + SLACK_MS);
  await users.submit('team-2');
  await cluster.sleep(1_000);
  if (!isFull()) world.broken('a reservation ends on time', 'capacity is still held');
  // The next auctioneer does not know that the gang's namespace has to wait.
  users.killAuctioneer();
  await cluster.sleep(SLACK_MS);
  await replaceOne();
  await cluster.sleep(SLACK_MS);
  if (!isFull()) world.broken('a gang holds capacity only once', 'capacity is held again');
}
