/** What happens to a rack. Each episode begins with all pods in use, and ends with everything repaired. */
import { NEIGHBOR_PORT, PATH_PROBE_PORT } from '../../../schemas/sites/neighbors.js';
import type { Pod } from '../../../schemas/meta/object.js';
import { isReady } from '../healing/shop.js';
import type { ShopMachine } from '../healing/shop-machine.js';
import type { Rack } from './rack.js';

const AVOIDED_WITHIN_MS = 3_000;

const isAvoided = (rack: Rack, victim: ShopMachine): boolean =>
  rack
    .others(victim)
    .every((one) => !rack.routes(one, victim) && one.routesOf('web').length === rack.machines.length - 1);

const cutOff = (rack: Rack, { name }: ShopMachine): void =>
  void (rack.isBlocked = (from, to) => from === name || to === name);

const restoreLinks = (rack: Rack): void => void (rack.isBlocked = () => false);

/** Runs the faults while every node with an agent keeps using every pod. */
async function expectNoAlarm(rack: Rack, invariant: string, ms: number, except?: ShopMachine): Promise<void> {
  const [till] = rack.tills;
  const watching = rack.machines.filter((one) => one !== except);
  await rack.throughout(ms, invariant, () => watching.every((one) => rack.usesAllPods(one)));
  rack.check('a false alarm moves no pod', rack.tills[0]?.metadata.uid === till!.metadata.uid);
}

async function death(rack: Rack): Promise<void> {
  const { random, tillNode: victim } = rack;
  const takesControlPlane = rack.isSmall && random.chance(0.5);
  rack.count(takesControlPlane ? 'death with the control plane' : 'death');
  await rack.sleep(random.between(0, 2_000));
  victim.powerOff();
  if (takesControlPlane) rack.hub.crash(6_000);
  await rack.within(AVOIDED_WITHIN_MS, 'traffic leaves a dead node', () => isAvoided(rack, victim));
  const keepsTill = (one: ShopMachine) => one.routesOf('till').length === 1;
  rack.check('a Service keeps its last endpoint', rack.others(victim).every(keepsTill));
  await rack.throughout(random.pick([5_000, 40_000]), 'a dead node gets no traffic', () => isAvoided(rack, victim));
  victim.startAgent();
}

async function stoppedForwarding(rack: Rack): Promise<void> {
  const victim = rack.random.pick(rack.machines);
  rack.count('stopped forwarding');
  rack.network.notForwarding = victim.name;
  await rack.within(AVOIDED_WITHIN_MS, 'traffic leaves a node that forwards nothing', () => isAvoided(rack, victim));
  await rack.throughout(10_000, 'a node that forwards nothing gets no traffic', () => isAvoided(rack, victim));
  rack.network.notForwarding = undefined;
}

async function cut(rack: Rack): Promise<void> {
  if (rack.random.chance(0.3)) return stoppedForwarding(rack);
  const victim = rack.random.pick(rack.machines);
  rack.count('cut');
  victim.cut = 'both';
  cutOff(rack, victim);
  await rack.within(AVOIDED_WITHIN_MS, 'traffic leaves a node that is cut off', () => isAvoided(rack, victim));
  const servesItself = () => victim.routesOf('web').length === 1 && rack.routes(victim, victim);
  await rack.throughout(rack.random.pick([5_000, 30_000]), 'a node that is cut off serves its own pods', servesItself);
  victim.cut = 'none';
  restoreLinks(rack);
}

/** One machine cannot open connections to any other, but they can to it, and the control plane hears all. */
async function oneWayCut(rack: Rack): Promise<void> {
  const victim = rack.random.pick(rack.machines);
  rack.count('one-way cut');
  rack.isBlocked = (from) => from === victim.name;
  await rack.within(AVOIDED_WITHIN_MS, 'a node avoids what it cannot reach', () => victim.routesOf('web').length === 1);
  await expectNoAlarm(rack, "one node's word withdraws no pod on the others", 15_000, victim);
  restoreLinks(rack);
}

/** Only the path between two machines is broken. */
async function brokenPair(rack: Rack): Promise<void> {
  const victim = rack.random.pick(rack.machines);
  const { connects } = rack.network;
  const neighbor = await new Promise<string>((resolve) => {
    rack.network.connects = (from, to) => {
      if (from === victim.name) resolve(to);
      return connects(from, to);
    };
  });
  rack.network.connects = connects;
  rack.count('broken pair');
  rack.isBlocked = (from, to) => from === victim.name && to === neighbor;
  await rack.within(
    AVOIDED_WITHIN_MS,
    'a node avoids what it cannot reach',
    () => !rack.routes(victim, rack.named(neighbor)),
  );
  await expectNoAlarm(rack, "one node's word withdraws no pod on the others", 10_000, victim);
  restoreLinks(rack);
}

async function flapping(rack: Rack): Promise<void> {
  const victim = rack.random.pick(rack.machines);
  const observer = rack.random.pick(rack.others(victim));
  rack.count('flapping');
  let returns = 0;
  for (let round = 0; round < 6; round++) {
    cutOff(rack, victim);
    await rack.sleep(AVOIDED_WITHIN_MS);
    restoreLinks(rack);
    await rack.sleep(3_500);
    if (rack.routes(observer, victim)) returns++;
  }
  rack.check('a flapping node stays out of use', returns <= 1);
}

async function packetLoss(rack: Rack): Promise<void> {
  rack.count('packet loss');
  rack.loss = 0.1;
  await expectNoAlarm(rack, 'packet loss withdraws no pod', rack.isSmall ? 300_000 : 15_000);
  rack.loss = 0;
}

async function closedPort(rack: Rack): Promise<void> {
  const { network, random } = rack;
  rack.count('closed port');
  network.closedPort = random.pick([NEIGHBOR_PORT, PATH_PROBE_PORT]);
  network.arePodsIsolated = random.chance(0.5);
  await expectNoAlarm(rack, 'a closed port withdraws no pod', rack.isSmall ? 90_000 : 15_000);
  network.closedPort = undefined;
  network.arePodsIsolated = false;
}

async function agentRestart(rack: Rack): Promise<void> {
  const { network, random, tillNode: victim } = rack;
  if (rack.isSmall && random.chance(0.3)) return lostAgentOfHiddenPods(rack);
  if (!rack.isSmall && random.chance(0.3)) return crashWithoutAgent(rack);
  const isLong = random.chance(rack.isSmall ? 0.5 : 0.7);
  rack.count(isLong ? 'lost agent' : 'agent restart');
  network.arePodsIsolated = !isLong && random.chance(0.3);
  network.arePodsTaciturn = !isLong && random.chance(0.5);
  victim.crashAgent();
  const longMs = rack.isSmall ? 120_000 : 45_000;
  await expectNoAlarm(rack, 'pods that answer keep their traffic without an agent', isLong ? longMs : 12_000, victim);
  victim.startAgent();
  await expectNoAlarm(rack, 'the return of an agent withdraws no pod', 20_000, victim);
  network.arePodsIsolated = network.arePodsTaciturn = false;
}

async function crashWithoutAgent(rack: Rack): Promise<void> {
  const victim = rack.random.pick(rack.others(rack.tillNode));
  rack.count('crash without an agent');
  victim.crashAgent();
  await expectNoAlarm(rack, 'pods that answer keep their traffic without an agent', 35_000, victim);
  victim.stopEngine(false);
  await rack.within(12_000, 'traffic leaves pods that have died without an agent', () => isAvoided(rack, victim));
  victim.startEngine();
  victim.startAgent();
}

async function lostAgentOfHiddenPods(rack: Rack): Promise<void> {
  const victim = rack.tillNode;
  rack.count('lost agent of hidden pods');
  rack.network.arePodsIsolated = true;
  victim.crashAgent();
  const keepsTill = (): boolean => rack.others(victim).every((one) => one.routesOf('till').length === 1);
  await rack.throughout(60_000, 'a Service keeps its last endpoint without an agent', keepsTill);
  victim.startAgent();
  await rack.throughout(20_000, 'the return of an agent withdraws no pod', keepsTill);
  rack.network.arePodsIsolated = false;
}

async function busyAgent(rack: Rack): Promise<void> {
  const victim = rack.tillNode;
  rack.count('busy agent');
  rack.network.arePodsIsolated = rack.random.chance(0.5);
  victim.freeze(false);
  await expectNoAlarm(rack, 'a busy agent withdraws no pod', 13_000);
  victim.thaw();
  await expectNoAlarm(rack, 'an agent that has stalled loses no neighbor', 10_000);
  rack.network.arePodsIsolated = false;
}

async function frozenMachine(rack: Rack): Promise<void> {
  const victim = rack.random.pick(rack.machines);
  rack.count('frozen machine');
  victim.freeze(true);
  await rack.within(12_000, 'traffic leaves a frozen machine', () => isAvoided(rack, victim));
  await rack.throughout(15_000, 'a frozen machine gets no traffic', () => isAvoided(rack, victim));
  victim.thaw();
}

async function lostEngine(rack: Rack): Promise<void> {
  const victim = rack.random.pick(rack.machines);
  const keepsContainers = rack.random.chance(0.3);
  rack.count(keepsContainers ? 'lost engine with running containers' : 'lost engine');
  victim.stopEngine(keepsContainers);
  if (keepsContainers) await expectNoAlarm(rack, 'pods that outlive their engine keep their traffic', 30_000);
  else {
    const isGone = () => isAvoided(rack, victim) && !rack.routes(victim, victim);
    await rack.within(15_000, 'traffic leaves pods that have died with their engine', isGone);
    await rack.throughout(15_000, 'pods that have died with their engine get no traffic', isGone);
    const readyPods = (rack.hub.all('pods') as Pod[]).filter(
      (pod) => pod.spec.nodeName === victim.name && isReady(pod),
    );
    rack.check('pods that have died with their engine are not Ready', readyPods.length === 0);
  }
  victim.startEngine();
}

async function idle(rack: Rack): Promise<void> {
  const seconds = 5;
  rack.network.sent.clear();
  await rack.sleep(seconds * 1_000);
  const probesPerSecond = Math.max(...rack.network.sent.values()) / seconds;
  const neighbors = rack.isSmall ? rack.machines.length - 1 : 6;
  rack.check("a node's cost does not grow with the cluster", probesPerSecond <= 3 * neighbors);
}

export const firstEpisode = idle;
export const episodes = [
  death,
  oneWayCut,
  flapping,
  cut,
  packetLoss,
  agentRestart,
  frozenMachine,
  lostEngine,
  closedPort,
  busyAgent,
  brokenPair,
];
