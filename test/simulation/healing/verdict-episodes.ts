/** Episodes in which a shop could lose its protection, or its pods, without the loss of a node. */
import { RuntimeError } from '../../../node-agent/containers/container-runtime.js';
import { APPS, isReady, type Shop } from './shop.js';
import type { ShopMachine } from './shop-machine.js';

const tills = (shop: Shop) => shop.pods.filter(({ metadata }) => metadata.labels?.['app'] === 'till');
const isTillAtRisk = (shop: Shop): boolean => shop.risks.join().includes('default/till');

export const changeTill = (shop: Shop, container: object, pod: object = {}): Promise<void> => {
  const containers = [{ name: 'app', image: 'till:1', imagePullPolicy: 'Always', ...container }];
  return shop.write('PATCH', `${APPS}/deployments/till`, { spec: { template: { spec: { containers, ...pod } } } });
};

/** Removes an image from the machines, which cannot pull it until the returned function is called. */
function withholdImage(machines: readonly ShopMachine[], name: string): () => void {
  const undo = machines.map(({ runtime }) => {
    const original = { image: runtime.image.bind(runtime), pullImage: runtime.pullImage.bind(runtime) };
    runtime.image = async (reference) => (reference === name ? undefined : original.image(reference));
    runtime.pullImage = async (reference) => {
      if (reference === name) throw new RuntimeError('pull-failed', 'the registry is down');
      return original.pullImage(reference);
    };
    return () => Object.assign(runtime, original);
  });
  return () => {
    for (const restore of undo) restore();
  };
}

export async function returnBesideFullDisk(shop: Shop): Promise<void> {
  const victim = shop.tillNode;
  const survivors = shop.machines.filter((one) => one !== victim);
  shop.count('link returns to a full disk');
  shop.cutLink('both');
  for (const one of survivors) one.shortOf = 'disk';
  victim.powerOff();
  await shop.within(40_000, "a spare answers at the site's address", () => shop.answers('till'));
  await shop.sleep(15_000);
  const invariant = (shop.requiresTill = 'a returning link stops nothing that frees nothing');
  const containers = () => survivors.flatMap(({ running }) => [...running.keys()]).join();
  const before = containers();
  shop.cutLink('none');
  await shop.sleep(200_000);
  shop.check(invariant, containers() === before);
  for (const one of survivors) one.shortOf = undefined;
  victim.startAgent();
}

export async function shortageWithoutRoom(shop: Shop): Promise<void> {
  const uids = () => shop.pods.flatMap(({ metadata, status }) => (status?.phase === 'Failed' ? [] : metadata.uid));
  const before = uids();
  shop.count('memory full on all nodes');
  for (const one of shop.machines)
    await shop.write('PATCH', `/api/v1/nodes/${one.name}`, { spec: { unschedulable: true } });
  for (const one of shop.machines) one.shortOf = 'memory';
  await shop.sleep(90_000);
  shop.check(
    'a site evicts no pod that cannot be replaced',
    before.every((uid) => uids().includes(uid)),
  );
  for (const one of shop.machines) one.shortOf = undefined;
  await shop.sleep(60_000);
  for (const one of shop.machines)
    await shop.write('PATCH', `/api/v1/nodes/${one.name}`, { spec: { unschedulable: false } });
}

export async function removedImage(shop: Shop): Promise<void> {
  shop.count('removed image');
  const restore = withholdImage(shop.machines, tills(shop)[0]!.spec.containers[0]!.image!);
  await shop.within(10_000, 'the status names a spare without its image', () => isTillAtRisk(shop));
  restore();
}

/** Only the node of the new pod can pull the new image. That node then dies, or the others get the image. */
export async function stalledRollout(shop: Shop, moves = shop.random.chance(0.5), dies = shop.random.chance(0.5)) {
  const target = shop.machines.find((one) => (one !== shop.tillNode) === moves)!;
  const image = `till:${Math.round(shop.world.elapsedMs)}`;
  const others = shop.machines.filter((one) => one !== target);
  const restore = withholdImage(others, image);
  const cordon = async (unschedulable: boolean) => {
    for (const { name } of others) await shop.write('PATCH', `/api/v1/nodes/${name}`, { spec: { unschedulable } });
  };
  shop.count('stalled rollout');
  await cordon(true);
  await changeTill(shop, { image });
  await shop.within(60_000, 'the new pod is bound', () =>
    tills(shop).some(({ spec }) => spec.containers[0]!.image === image && spec.nodeName),
  );
  await cordon(false);
  let riskSeconds = 0;
  for (let second = 0; second < 90; second++) {
    await shop.sleep(1_000);
    if (isTillAtRisk(shop)) riskSeconds++;
  }
  shop.check('the rollout completes', tills(shop).length === 1 && isReady(tills(shop)[0]!));
  // On another node, the earlier version's spare has to be set up first.
  shop.check('a rollout keeps the old spare until its successor is prepared', riskSeconds <= (moves ? 10 : 0));
  if (dies) {
    shop.cutLink('both');
    target.powerOff();
    await shop.sleep(10_000);
    await shop.within(30_000, 'the old spare stands in for the new pod', () => shop.answers('till'));
    target.startAgent();
    await shop.within(120_000, 'duplicates end without the link', () => shop.runsExactlyDesired);
    shop.cutLink('none');
  }
  restore();
}
