/** What happens to a shop. Each episode begins in a settled shop, and ends with everything repaired. */
import { isSpare } from '../../../schemas/kinds/pod/spares.js';
import { APPS, CORE, isReady, type Shop, SITES } from './shop.js';

const tills = (shop: Shop) => shop.pods.filter(({ metadata }) => metadata.labels?.['app'] === 'till');

async function rollOut(shop: Shop): Promise<void> {
  shop.count('rollout');
  const template = { metadata: { annotations: { at: String(shop.world.elapsedMs) } } };
  await shop.write('PATCH', `${APPS}/deployments/till`, { spec: { template } });
}

async function death(shop: Shop): Promise<void> {
  const { random, tillNode: victim } = shop;
  const survivors = shop.machines.filter((one) => one !== victim);
  const isOffline = random.chance(0.8);
  if (isOffline) shop.cutLink(random.pick(['both', 'both', 'down']));
  await shop.sleep(random.pick([0, 100_000]) + random.between(0, 2_000));
  const isDiskFull = isOffline && random.chance(0.2);
  if (isDiskFull) for (const one of survivors) one.shortOf = 'disk';
  shop.count(isDiskFull ? 'death beside a full disk' : 'death');
  victim.powerOff();
  await shop.within(10_000, 'Services avoid a dead node', () =>
    survivors.every(
      (one) =>
        // Only a Service that has no other endpoint keeps those of the dead node.
        ['till', 'web'].every((app) => new Set(one.routesOf(app).map(({ node }) => node === victim.name)).size === 1) &&
        (!survivors.some(({ running }) => [...running.values()].some(({ name }) => name.startsWith('web'))) ||
          one.routesOf('web').every(({ node }) => node !== victim.name)),
    ),
  );
  await shop.within(30_000, "a spare answers at the site's address", () => shop.answers('till'));
  for (const one of survivors) one.shortOf = undefined;
  await shop.sleep(15_000);
  if (isOffline && random.chance(0.5)) {
    shop.count("survivor's reboot");
    for (const one of survivors) one.powerOff();
    await shop.sleep(random.between(1_000, 40_000));
    for (const one of survivors) one.startAgent();
    await shop.within(25_000, 'a started spare resumes at boot', () => shop.answers('till'));
  }
  shop.requiresTill = 'the till answers while link and node return';
  if (isOffline && random.chance(0.5)) {
    shop.count('node returns first');
    victim.startAgent();
    await shop.within(120_000, 'duplicates end without the link', () => shop.runsExactlyDesired);
    await shop.sleep(5_000);
    return shop.cutLink('none');
  }
  shop.count('link returns first');
  await shop.sleep(random.pick([0, 150_000]));
  if (random.chance(0.25)) await rollOut(shop);
  else if (random.chance(0.4))
    await shop.write('DELETE', `${CORE}/pods?labelSelector=app%3Dtill&fieldSelector=spec.nodeName%3D${victim.name}`);
  shop.cutLink('none');
  await shop.within(400_000, "a dead node's pod is replaced", () =>
    tills(shop).some((pod) => isReady(pod) && pod.spec.nodeName !== victim.name),
  );
  victim.startAgent();
}

async function agentRestart(shop: Shop): Promise<void> {
  const { random, tillNode } = shop;
  shop.forbidsSpares = 'a restart of an agent starts no spare';
  const [cut, downMs] = [random.pick(['none', 'both'] as const), random.between(1_000, 300_000)];
  shop.cutLink(cut);
  shop.count('agent restart');
  tillNode.crashAgent();
  await shop.sleep(downMs);
  if (cut === 'none' && downMs > 90_000) {
    shop.check('the status names a mute agent', shop.risks.join().includes('no reports'));
    const needed = shop.machines.length === 2 ? shop.machines.find((one) => one !== tillNode) : undefined;
    shop.check(
      'no loss is safe that leaves only a node without its agent',
      !needed || !shop.survivesLossOf(needed.name),
    );
  }
  tillNode.startAgent();
  shop.cutLink('none');
}

async function rebootWithoutAgent(shop: Shop): Promise<void> {
  const { tillNode } = shop;
  const isQuick = shop.random.chance(0.3);
  shop.cutLink('both');
  shop.count('reboot without an agent');
  tillNode.powerOff();
  await shop.sleep(isQuick ? 2_000 : 12_000);
  tillNode.isOn = true;
  const runsSpare = () =>
    shop.machines.some(({ running }) => [...running.values()].some(({ name }) => name.startsWith('till')));
  await shop.within(isQuick ? 640_000 : 30_000, 'a machine without its pods does not hold spares back', runsSpare);
  tillNode.startAgent();
  shop.cutLink('none');
}

async function localCut(shop: Shop): Promise<void> {
  const { random } = shop;
  const [{ name }, isOneWay, isBrief] = [random.pick(shop.machines), random.chance(0.6), random.chance(0.25)];
  shop.cutLink(random.pick(['none', 'both']));
  shop.count(isOneWay ? 'local cut one way' : 'local cut');
  if (isBrief) shop.forbidsSpares = 'a brief cut starts no spare';
  shop.isBlocked = (from, to) => from === name || (to === name && !isOneWay);
  await shop.sleep(isBrief ? 15_000 : 60_000);
  if (isOneWay && !isBrief)
    shop.check('a node gives the address up to one that does not hear it', shop.holders.length === 1);
  shop.isBlocked = () => false;
  await shop.within(
    80_000,
    'duplicates end without the link',
    () => shop.runsExactlyDesired && shop.holders.length === 1,
  );
  shop.cutLink('none');
}

/** A neighbor hears within 2 s that the address is free, and takes it within 2 s more. */
const MOVE_MS = 4_000;

async function oneUplink(shop: Shop): Promise<void> {
  shop.forbidsSpares = shop.requiresTill = 'a node that has lost only the control plane keeps its pods and its traffic';
  shop.count("one node's link cut");
  for (const cut of shop.machines.length > 2 ? shop.machines : [shop.tillNode]) {
    for (const one of shop.machines) one.cut = one === cut ? 'both' : 'none';
    shop.moveBudgetMs = shop.holders.includes(cut) ? MOVE_MS : 0;
    await shop.sleep(200_000);
    const hasMoved = () => shop.holders.length === 1 && !shop.holders.includes(cut);
    await shop.within(90_000, 'the address moves to a node that is online', hasMoved);
    shop.check('an offline node keeps its spares', !shop.pods.some(({ metadata }) => metadata.deletionTimestamp));
  }
  shop.cutLink('none');
}

async function powerCut(shop: Shop): Promise<void> {
  const slow = shop.random.pick(shop.machines);
  shop.forbidsSpares = 'machines may boot at different speeds';
  shop.cutLink('both');
  shop.count('power cut');
  for (const one of shop.machines) one.powerOff();
  await shop.sleep(5_000);
  for (const one of shop.machines) if (one !== slow) one.startAgent();
  await shop.sleep(shop.random.pick([0, 90_000, 90_000]));
  // Its kernel answers before its agent does.
  slow.isOn = true;
  await shop.sleep(shop.random.pick([0, 10_000]));
  slow.startAgent();
  await shop.within(60_000, 'a shop boots offline', () => {
    shop.check('nodes that hear each other never both hold the address', shop.holders.length <= 1);
    return shop.runsExactlyDesired && shop.answers('till');
  });
  shop.cutLink('none');
}

async function shortage(shop: Shop): Promise<void> {
  const { tillNode } = shop;
  shop.cutLink('both');
  tillNode.shortOf = shop.random.pick(['disk', 'memory'] as const);
  shop.count(`${tillNode.shortOf} full`);
  if (tillNode.shortOf === 'disk') shop.requiresTill = 'pods that would free nothing keep running';
  await shop.sleep(240_000);
  shop.check('a spare stands in for a paused pod', shop.answers('till'));
  tillNode.shortOf = undefined;
  await shop.within(400_000, 'paused pods run again without the link', () => shop.runsExactlyDesired);
  shop.cutLink('none');
}

async function restore(shop: Shop): Promise<void> {
  const { hub, random } = shop;
  const backup = hub.backup();
  shop.forbidsSpares = shop.requiresTill = 'a rollout neither interrupts the till nor starts a spare';
  await rollOut(shop);
  await shop.sleep(Math.max(hub.restoreDelayMs, random.between(1_000, 30_000)));
  shop.forbidsSpares = shop.requiresTill = undefined;
  shop.cutLink(random.pick(['none', 'both']));
  const victim = random.chance(0.4) ? shop.tillNode : undefined;
  victim?.powerOff();
  shop.count('restore');
  hub.crash(5_000, backup);
  await shop.sleep(60_000);
  shop.cutLink('none');
  await shop.sleep(random.between(0, 60_000));
  victim?.startAgent();
}

async function olderAgent(shop: Shop): Promise<void> {
  const machine = shop.random.pick(shop.machines);
  const restart = (isOld: boolean) => {
    machine.crashAgent();
    machine.isOld = isOld;
    machine.startAgent();
  };
  shop.forbidsSpares = 'a rollback and an upgrade start no spare';
  shop.count('rollback');
  const ownSpares = () => shop.pods.filter(({ metadata, spec }) => isSpare(metadata) && spec.nodeName === machine.name);
  const before = ownSpares().map(({ metadata }) => metadata.uid);
  shop.hub.onCommit.push(() => {
    const isGiven =
      [...machine.agent!.pods].some(({ standby }) => standby) ||
      ownSpares().some(({ metadata }) => !before.includes(metadata.uid));
    shop.check('an older agent never receives a spare', !machine.isOld || !isGiven);
  });
  restart(true);
  await shop.sleep(60_000);
  shop.check('the status names an older agent', ownSpares().length === 0 && shop.risks.join().includes('newer agent'));
  shop.hub.onCommit.pop();
  restart(false);
}

async function switchOff(shop: Shop): Promise<void> {
  shop.count('healing off');
  await shop.write('PATCH', `${SITES}/shop`, { spec: { healing: { enabled: false } } });
  await shop.within(
    20_000,
    'nothing of healing is left once it is off',
    () => shop.holders.length + shop.risks.length === 0 && !shop.pods.some(({ metadata }) => isSpare(metadata)),
  );
  await shop.write('PATCH', `${SITES}/shop`, { spec: { healing: { enabled: true } } });
}

async function brokenProxy(shop: Shop): Promise<void> {
  const fit = shop.machines.find((one) => one !== shop.holders[0])!;
  shop.count('broken ingress proxy');
  for (const one of shop.machines) one.isProxyUp = one === fit;
  await shop.within(45_000, 'the address moves to a node that can serve it', () => shop.holders.includes(fit));
  await shop.within(90_000, 'the status names the last ingress proxy', () => shop.risks.join().includes('Ingresses'));
  for (const one of shop.machines) one.isProxyUp = true;
}

/** The nodes have never reached each other's port. */
export async function openBehindFirewall(shop: Shop): Promise<void> {
  const invariant = (shop.forbidsSpares = 'nothing follows from the silence of a neighbor that has never answered');
  shop.count('firewall');
  shop.isBlocked = () => true;
  await shop.open();
  await shop.sleep(200_000);
  shop.check(invariant, shop.holders.length <= 1 && shop.machines.every((one) => one.routesOf('till').length === 1));
  shop.check('the status names a blocked port', shop.risks.join().includes('never had an answer'));
  shop.isBlocked = () => false;
}

export const episodes = [
  death,
  agentRestart,
  localCut,
  restore,
  oneUplink,
  powerCut,
  shortage,
  olderAgent,
  rebootWithoutAgent,
  switchOff,
  brokenProxy,
  death,
  death,
];
