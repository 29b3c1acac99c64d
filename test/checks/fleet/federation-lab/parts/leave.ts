/** A member that leaves loses its agent and keeps its pods. When it joins again, the hub manages the same pods. */
import assert from 'node:assert/strict';
import type { Part } from '../federation.js';
import { MEMBERS, Shop } from '../shop.js';

export const part: Part = {
  members: MEMBERS,
  async run(federation) {
    const [eu, us, asia] = federation.members;
    const leaving = [eu!, asia!];
    const shop = await Shop.deploy(federation, 'leave', {}, 1);
    const before = await shop.servesEverywhere('v1 USD');

    await Promise.all(leaving.map((member) => member.troupe('federation', 'leave')));
    for (const member of leaving) {
      const names = await member.kubectl.ok('get namespaces,clusterroles,clusterrolebindings -o name');
      assert.deepEqual(names.match(/.*troupe-federation.*/g), null, member.name);
      assert.equal(await member.countContainers('troupe-federation-agent', 'agent'), 0);
    }
    assert.deepEqual((await federation.status()).match(/^\w+(?= +Ready )/gm), [us!.name]);
    await shop.kubectl.ok('scale deployment/web --replicas 2');
    await shop.rolledOut();
    assert.deepEqual(await shop.countContainers(), { eu: 1, us: 2, asia: 1 });

    await Promise.all(leaving.map((member) => federation.join(member)));
    for (const [index, member] of federation.members.entries())
      assert.ok((await shop.serves(member, 'v1 USD', 2)).includes(before[index]!), `${member.name} has kept its pod`);
    await shop.remove();
  },
};
