/** A node of a site with healing fails without losing power. */
import type { Shop } from '../healing/shop.js';

const SERVES_WITHIN_MS = 40_000;

const isOpen = (shop: Shop): boolean => shop.answers('till') && shop.answers('web');

async function lostEngine(shop: Shop): Promise<void> {
  const victim = shop.tillNode;
  const takesAgent = shop.random.chance(0.3);
  shop.count('lost engine in a site');
  victim.stopEngine();
  if (takesAgent) victim.crashAgent();
  await shop.within(SERVES_WITHIN_MS, 'spares stand in for a node that has lost its engine', () => isOpen(shop));
  await shop.sleep(20_000);
  shop.requiresTill = 'the till answers while an engine returns';
  victim.startEngine();
  victim.startAgent();
}

async function lostEngineAfterExit(shop: Shop): Promise<void> {
  const victim = shop.tillNode;
  shop.count('lost engine after an exit');
  await victim.stopEngineAfter('till');
  await shop.within(30_000, 'a spare stands in for a pod that nothing restarts', () => isOpen(shop));
  victim.startEngine();
}

async function frozenMachine(shop: Shop): Promise<void> {
  const victim = shop.tillNode;
  shop.count('frozen machine in a site');
  victim.freeze(true);
  await shop.within(SERVES_WITHIN_MS, 'spares stand in for a frozen node', () => isOpen(shop));
  await shop.sleep(20_000);
  victim.thaw();
}

async function lostAgent(shop: Shop): Promise<void> {
  const victim = shop.tillNode;
  shop.count('lost agent in a site');
  // Where policies hide the pods, nothing shows that they still run after ten minutes.
  if (!shop.podNetwork.arePodsIsolated) shop.forbidsSpares = 'a pod that answers needs no spare';
  victim.crashAgent();
  await shop.sleep(20_000);
  shop.requiresTill = 'pods that answer keep their traffic without an agent';
  await shop.sleep(victim.cut === 'none' ? 250_000 : 620_000);
  victim.startAgent();
}

async function closedPort(shop: Shop): Promise<void> {
  shop.count('closed port in a site');
  shop.forbidsSpares = shop.requiresTill = 'a closed port starts no spare';
  shop.setPortClosed(true);
  await shop.sleep(90_000);
  shop.setPortClosed(false);
}

export async function halfDeadShop(shop: Shop): Promise<void> {
  const { random } = shop;
  for (const machine of shop.machines) machine.podNetwork = shop.podNetwork;
  await shop.open();
  await shop.settle();
  shop.podNetwork.arePodsIsolated = random.chance(0.3);
  shop.cutLink(random.pick(['none', 'both']));
  await shop.sleep(random.pick([0, 100_000]));
  const episodes = [lostEngine, frozenMachine, lostAgent, closedPort, lostEngineAfterExit];
  await episodes[Math.floor(shop.world.seed / 4) % episodes.length]!(shop);
  await shop.sleep(random.pick([0, 30_000]));
  shop.cutLink('none');
  await shop.settle();
}
