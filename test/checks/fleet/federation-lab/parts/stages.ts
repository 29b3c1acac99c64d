/** A new version reaches one ring after another. A bad image halts in the first ring, and `rollout undo` recovers. */
import assert from 'node:assert/strict';
import { until } from '../../../../harness/deadlines.js';
import type { Federation, Part } from '../federation.js';
import type { LabCluster } from '../lab-cluster.js';
import { MEMBERS, Shop } from '../shop.js';

const MISSING_IMAGE = '127.0.0.1:5000/shop:3';

/** Reads the member's own API. Old ReplicaSets are kept, so this shows every image that the member has ever received. */
async function imagesOf(shop: Shop, member: LabCluster): Promise<string[]> {
  const images = await member.kubectl.in(shop.namespace).ok('get deployments,replicasets -o jsonpath={..image}');
  return [...new Set(images.split(' '))].sort();
}

/** The pods of version 2 become ready only when a file exists, so each stage lasts until it has been inspected. */
async function rollOut(shop: Shop, stages: readonly LabCluster[], oldPods: readonly string[]): Promise<void> {
  await shop.addVersion(2, { isReady: false });
  await shop.kubectl.ok('set image deployment/web web=shop:2');
  for (const [index, member] of stages.entries()) {
    const listRunning = async () =>
      (
        await member.kubectl
          .in(shop.namespace)
          .ok('get pods --field-selector status.phase=Running -o jsonpath={..metadata.name}')
      ).split(' ');
    const pod = (await until(listRunning, (names) => names.length === 2)).find((name) => !oldPods.includes(name))!;
    assert.match(await shop.kubectl.ok('rollout status deployment/web --watch=false'), /^Waiting for/);
    for (const later of stages.slice(index + 1)) assert.deepEqual(await imagesOf(shop, later), ['shop:1'], later.name);
    await shop.serves(member, 'v1 USD', 1);
    await shop.kubectl.ok(`exec ${pod} -- touch /www/ready`);
    await shop.serves(member, 'v2 USD', 1);
  }
  await shop.rolledOut();
}

async function haltOnBadImage(shop: Shop, federation: Federation, [canary, ...others]: readonly LabCluster[]) {
  const pods = await shop.servesEverywhere('v2 USD');
  const template = { spec: { containers: [{ name: 'web', image: MISSING_IMAGE }] } };
  const patch = (spec: object) => shop.kubectl.ok(['patch', 'deployment/web', '-p', JSON.stringify({ spec })]);
  await patch({ progressDeadlineSeconds: 3, template });
  assert.match(
    await shop.kubectl.fails('rollout status deployment/web --timeout=60s'),
    /exceeded its progress deadline/,
  );
  await shop.kubectl.ok('wait placement/default --for jsonpath={.status.pending[0].reason}=RolloutHalted');
  const status = await federation.status();
  federation.progress.print(status);
  assert.match(status, new RegExp(`RolloutHalted: .*${canary!.name}`));
  const pulling = new RegExp(`(ErrImagePull|ImagePullBackOff) .* ${canary!.name}$`, 'm');
  await until(
    () => shop.kubectl.ok('get pods'),
    (table) => pulling.test(table),
  );
  for (const member of others) assert.deepEqual(await imagesOf(shop, member), ['shop:1', 'shop:2'], member.name);
  assert.deepEqual(await shop.servesEverywhere('v2 USD'), pods);

  await shop.kubectl.ok('rollout undo deployment/web');
  await shop.rolledOut();
  assert.deepEqual(await shop.servesEverywhere('v2 USD'), pods);
  for (const member of others) assert.deepEqual(await imagesOf(shop, member), ['shop:1', 'shop:2'], member.name);
  const halts = await shop.kubectl.ok('get events --field-selector reason=RolloutHalted -o jsonpath={..count}');
  assert.equal(halts, '1', 'the restored version has not failed');
}

export const part: Part = {
  members: MEMBERS,
  async run(federation) {
    const order = ['canary', 'main', 'late'];
    const stages = order.map((ring) => federation.members.find(({ plan }) => plan.labels?.['ring'] === ring)!);
    const shop = await Shop.deploy(federation, 'stages', { rollout: { stagesBy: 'ring', order } }, 1);
    const pods = await shop.servesEverywhere('v1 USD');
    await federation.progress.step('Rolling out in three stages', () => rollOut(shop, stages, pods));
    await federation.progress.step('Halting on a bad image', () => haltOnBadImage(shop, federation, stages));
    await shop.remove();
  },
};
