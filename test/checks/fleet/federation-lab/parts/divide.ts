/** Replicas are divided among the members that have room, and scaling moves none of them. */
import assert from 'node:assert/strict';
import type { Part } from '../federation.js';
import { MEMBERS, Shop } from '../shop.js';

export const part: Part = {
  members: MEMBERS,
  async run(federation) {
    const { hub, members, progress } = federation;
    const shop = await Shop.deploy(federation, 'divide', { replicas: 'Divide', spread: { by: 'region' } }, 3);
    // No waiting here: `kubectl rollout status` has just claimed that all replicas run.
    assert.deepEqual(await shop.countContainers([hub, ...members]), { hub: 0, eu: 1, us: 1, asia: 1 });
    const first = await shop.servesEverywhere('v1 USD');

    await shop.kubectl.ok('scale deployment/web --replicas 6');
    await shop.rolledOut();
    assert.deepEqual(await shop.countContainers(), { eu: 2, us: 2, asia: 2 });
    for (const [index, member] of members.entries())
      assert.ok((await shop.serves(member, 'v1 USD', 2)).includes(first[index]!), `${member.name} kept its pod`);
    assert.match(await shop.kubectl.ok('get deployment/web'), /^web +6\/6 +6 +6 /m);

    const explained = await shop.explain('deployment/web');
    progress.print(explained);
    assert.match(explained, /6 of 6 replicas are updated and 6 are available, in 3 clusters/);
    for (const { name } of members) assert.match(explained, new RegExp(`^ +${name} +[1-9]\\d* +1\\b`, 'm'));
    await shop.remove();
  },
};
