/** While the hub has no power, the members keep their pods and repair drift, even with a restarted agent. */
import assert from 'node:assert/strict';
import type { Part } from '../federation.js';
import type { LabCluster } from '../lab-cluster.js';
import { MEMBERS, Shop } from '../shop.js';

async function repairDrift({ namespace }: Shop, member: LabCluster): Promise<void> {
  const kubectl = member.kubectl.in(namespace);
  await kubectl.ok('patch configmap/settings -p {"data":{"CURRENCY":"drifted"}}');
  await kubectl.ok('wait configmap/settings --for jsonpath={.data.CURRENCY}=USD');
  await kubectl.ok('delete service/web --wait=false');
  await kubectl.ok('wait service/web --for create');
}

export const part: Part = {
  members: MEMBERS,
  async run(federation) {
    const { hub, members, progress } = federation;
    const asia = members.at(-1)!;
    const placement = { replicas: 'Divide', spread: { by: 'region' }, failover: { after: '10s' } };
    const shop = await Shop.deploy(federation, 'hub-outage', placement, 3);
    const before = await shop.servesEverywhere('v1 USD');

    await hub.powerOff();
    await progress.step('Repairing drift without the hub', () =>
      Promise.all(members.map((member) => repairDrift(shop, member))),
    );
    assert.deepEqual(await shop.servesEverywhere('v1 USD'), before);
    await progress.step('Restoring a deleted Deployment after a restart of the agent', async () => {
      const agent = asia.kubectl.in('troupe-federation-agent');
      if (asia.kind === 'kubernetes') await agent.ok('delete pods --all');
      await asia.kubectl.in(shop.namespace).ok('delete deployment/web --wait=false');
      await asia.kubectl.in(shop.namespace).ok(`wait pod/${before.at(-1)} --for delete`);
      await shop.serves(asia, 'v1 USD', 1);
    });
    const during = await shop.servesEverywhere('v1 USD');

    await progress.step('Restarting the hub', () => federation.powerOn(hub));
    await shop.kubectl.ok('scale deployment/web --replicas 6');
    await shop.runs({ eu: 2, us: 2, asia: 2 });
    await shop.rolledOut();
    for (const [index, member] of members.entries())
      assert.ok((await shop.serves(member, 'v1 USD', 2)).includes(during[index]!), `${member.name} has kept its pod`);
    assert.equal((await federation.status()).match(/^\w+ +Ready /gm)?.length, 3);
    await shop.remove();
  },
};
