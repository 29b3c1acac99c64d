/** The faults that can be injected, by name. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Member } from '../cluster/chaos-cluster.js';
import type { Fault, FaultScene } from './fault.js';

const frozenMs = 10_000;
const awayMs = 30_000;
const cutMs = 10_000;

/** Waits until every shard has a live owner and a write to each beacon succeeds. Returns the time taken. */
async function recovery({ census, beacons, diary }: FaultScene, except: readonly string[] = []): Promise<number> {
  const [ownedMs, servedMs] = await Promise.all([census.untilOwned(except), beacons.touch()]);
  diary.tell(
    `  all shards owned after ${(ownedMs / 1_000).toFixed(2)} s, all probe writes succeeded after ${(servedMs / 1_000).toFixed(2)} s`,
  );
  return Math.max(ownedMs, servedMs);
}

async function killHost(scene: FaultScene): Promise<void> {
  const { cluster, census, diary, random } = scene;
  const { process } = random.pick(cluster.hosts);
  const incarnation = await census.incarnationOf(process.name);
  await diary.during(`kill -9 of ${process.name}`, async () => {
    await process.kill();
    diary.recovered('kill -9 of a host', await recovery(scene, incarnation ? [incarnation] : []));
    await restart(scene, process);
  });
}

async function restart({ cluster, census }: FaultScene, process: Member['process']): Promise<void> {
  process.start();
  await process.ready();
  if (process.options.role === 'host') await census.untilSettled(cluster.hosts.length);
}

async function killTwoHosts(scene: FaultScene): Promise<void> {
  const { cluster, census, diary, random } = scene;
  const spared = random.pick(cluster.hosts);
  const victims = cluster.hosts.filter((host) => host !== spared).map(({ process }) => process);
  const incarnations = await Promise.all(victims.map(({ name }) => census.incarnationOf(name)));
  await diary.during(`kill -9 of ${victims.map(({ name }) => name).join(' and ')}`, async () => {
    await Promise.all(victims.map((process) => process.kill()));
    diary.recovered(
      'kill -9 of two hosts of three',
      await recovery(
        scene,
        incarnations.filter((each) => each !== undefined),
      ),
    );
    for (const process of victims) process.start();
    await Promise.all(victims.map((process) => process.ready()));
    await census.untilSettled(cluster.hosts.length);
  });
}

async function killOther(scene: FaultScene, members: readonly Member[], what: string): Promise<void> {
  const { process } = scene.random.pick(members);
  await scene.diary.during(`kill -9 of ${process.name}`, async () => {
    await process.kill();
    await pause(scene.random.between(0, 3_000));
    const began = performance.now();
    await restart(scene, process);
    scene.diary.recovered(`kill -9 of ${what} (timed from its restart)`, performance.now() - began);
  });
}

/** Freezes a host for longer than its lease, so that other hosts own its shards when it resumes. */
async function freezeHost(scene: FaultScene): Promise<void> {
  const { cluster, census, diary, random } = scene;
  const { process } = random.pick(cluster.hosts);
  const incarnation = await census.incarnationOf(process.name);
  await diary.during(`SIGSTOP of ${process.name} for ${frozenMs / 1_000} s`, async () => {
    const began = performance.now();
    process.freeze();
    diary.recovered('SIGSTOP of a host', await recovery(scene, incarnation ? [incarnation] : []));
    await pause(Math.max(0, frozenMs - (performance.now() - began)));
    process.thaw();
    const woke = performance.now();
    await census.untilSettled(cluster.hosts.length);
    diary.recovered('SIGCONT of a host (until it owns its shards again)', performance.now() - woke);
  });
}

async function freezeOther({ diary, random }: FaultScene, members: readonly Member[]): Promise<void> {
  const { process } = random.pick(members);
  await diary.during(`SIGSTOP of ${process.name} for ${frozenMs / 1_000} s`, async () => {
    process.freeze();
    await pause(frozenMs);
    process.thaw();
  });
}

async function cutLink(
  scene: FaultScene,
  members: readonly Member[],
  ...which: readonly ('nats' | 'redis')[]
): Promise<void> {
  const { census, cluster, diary, random } = scene;
  const { process, links } = random.pick(members);
  await diary.during(`${process.name} is partitioned from ${which.join(' and ')} for ${cutMs / 1_000} s`, async () => {
    links.cut(...which);
    await pause(cutMs);
    links.mend();
    const began = performance.now();
    await recovery(scene);
    if (process.options.role === 'host') await census.untilSettled(cluster.hosts.length);
    diary.recovered(`a partition of a ${process.options.role} (timed from its end)`, performance.now() - began);
  });
}

/** The host can still renew its lease in Redis, so it must give up its shards itself while the link is still cut. */
async function cutHostFromNats(scene: FaultScene): Promise<void> {
  const { census, cluster, diary, random } = scene;
  const { process, links } = random.pick(cluster.hosts);
  const incarnation = await census.incarnationOf(process.name);
  await diary.during(`${process.name} is partitioned from NATS only for ${cutMs / 1_000} s`, async () => {
    const began = performance.now();
    links.cut('nats');
    diary.recovered('a partition of a host from NATS only', await recovery(scene, incarnation ? [incarnation] : []));
    await pause(Math.max(0, cutMs - (performance.now() - began)));
    links.mend();
    const mended = performance.now();
    await census.untilSettled(cluster.hosts.length);
    diary.recovered('a partition of a host (timed from its end)', performance.now() - mended);
  });
}

async function serverAway(scene: FaultScene, server: 'NATS' | 'Redis', forMs: number): Promise<void> {
  const { cluster, diary } = scene;
  await diary.during(`${server} is killed and stays down for ${forMs / 1_000} s`, async () => {
    await (server === 'NATS' ? cluster.nats.kill() : cluster.redis.kill());
    await pause(forMs);
    await (server === 'NATS' ? cluster.nats.startAgain() : cluster.redis.start());
    diary.recovered(`a ${server} outage of ${forMs / 1_000} s (timed from its restart)`, await recovery(scene));
    await scene.census.untilSettled(cluster.hosts.length);
  });
}

async function rollHost(scene: FaultScene): Promise<void> {
  const { process } = scene.random.pick(scene.cluster.hosts);
  await scene.diary.during(`graceful restart of ${process.name}`, async () => {
    await process.leave();
    await restart(scene, process);
  });
}

async function rollGateway(scene: FaultScene): Promise<void> {
  const { process } = scene.random.pick(scene.cluster.gateways);
  await scene.diary.during(`graceful restart of ${process.name}`, async () => {
    await process.leave();
    await restart(scene, process);
  });
}

export const faults: readonly Fault[] = [
  { name: 'kill-host', touches: 'hosts', weight: 5, act: killHost },
  { name: 'kill-two-hosts', touches: 'hosts', weight: 1, act: killTwoHosts },
  {
    name: 'kill-gateway',
    touches: 'gateways',
    weight: 3,
    act: (scene) => killOther(scene, scene.cluster.gateways, 'a gateway'),
  },
  {
    name: 'kill-agent',
    touches: 'agents',
    weight: 2,
    act: (scene) => killOther(scene, scene.cluster.agents, 'an agent'),
  },
  { name: 'freeze-host', touches: 'hosts', weight: 3, act: freezeHost },
  {
    name: 'freeze-gateway',
    touches: 'gateways',
    weight: 1,
    act: (scene) => freezeOther(scene, scene.cluster.gateways),
  },
  { name: 'freeze-agent', touches: 'agents', weight: 1, act: (scene) => freezeOther(scene, scene.cluster.agents) },
  { name: 'cut-host-redis', touches: 'hosts', weight: 2, act: (scene) => cutLink(scene, scene.cluster.hosts, 'redis') },
  { name: 'cut-host-nats', touches: 'hosts', weight: 2, act: cutHostFromNats },
  {
    name: 'cut-host',
    touches: 'hosts',
    weight: 2,
    act: (scene) => cutLink(scene, scene.cluster.hosts, 'nats', 'redis'),
  },
  {
    name: 'cut-gateway-nats',
    touches: 'gateways',
    weight: 1,
    act: (scene) => cutLink(scene, scene.cluster.gateways, 'nats'),
  },
  {
    name: 'cut-gateway-redis',
    touches: 'gateways',
    weight: 1,
    act: (scene) => cutLink(scene, scene.cluster.gateways, 'redis'),
  },
  { name: 'restart-nats', touches: 'nats', weight: 2, act: (scene) => serverAway(scene, 'NATS', 0) },
  { name: 'restart-redis', touches: 'redis', weight: 2, act: (scene) => serverAway(scene, 'Redis', 0) },
  { name: 'nats-away', touches: 'nats', weight: 1, act: (scene) => serverAway(scene, 'NATS', awayMs) },
  { name: 'redis-away', touches: 'redis', weight: 1, act: (scene) => serverAway(scene, 'Redis', awayMs) },
  { name: 'roll-host', touches: 'hosts', weight: 3, act: rollHost },
  { name: 'roll-gateway', touches: 'gateways', weight: 2, act: rollGateway },
];

export function faultNamed(name: string): Fault {
  const fault = faults.find((each) => each.name === name);
  if (!fault) throw new Error(`unknown fault ${name}; valid names are ${faults.map((each) => each.name).join(', ')}`);
  return fault;
}

/** Picks a fault at random by weight, excluding those that affect the same component as `beside`. */
export function pickFault(random: FaultScene['random'], beside?: Fault): Fault {
  const possible = faults.filter(({ touches }) => touches !== beside?.touches);
  let point = random.next() * possible.reduce((sum, { weight }) => sum + weight, 0);
  return possible.find(({ weight }) => (point -= weight) < 0) ?? possible[0]!;
}
