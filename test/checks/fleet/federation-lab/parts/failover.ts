/** A member loses power. The others take over its replicas, and give them back when it has rebooted. */
import assert from 'node:assert/strict';
import type { Part } from '../federation.js';
import { MEMBERS, Shop } from '../shop.js';

export const part: Part = {
  members: MEMBERS,
  async run(federation) {
    const { members, progress } = federation;
    const [eu, lost, asia] = members;
    const survivors = [eu!, asia!];
    const placement = { replicas: 'Divide', spread: { by: 'region' }, failover: { after: '10s' } };
    const shop = await Shop.deploy(federation, 'failover', placement, 6);
    assert.deepEqual(await shop.countContainers(), { eu: 2, us: 2, asia: 2 });
    const before = await Promise.all(survivors.map((member) => shop.serves(member, 'v1 USD', 2)));

    await progress.step('Losing us, which the hub notices after 30 s', async () => {
      await lost!.powerOff();
      await federation.waitForContact(lost!, false);
      assert.match(await federation.status(), /^us +Unreachable /m);
    });
    await progress.step('Failing over', async () => {
      await shop.runs({ eu: 3, asia: 3 });
      await shop.rolledOut();
      for (const [index, member] of survivors.entries()) {
        const pods = await shop.serves(member, 'v1 USD', 3);
        assert.ok(
          before[index]!.every((pod) => pods.includes(pod)),
          `${member.name} has kept its pods`,
        );
      }
      const { stdout, stderr } = await shop.kubectl.run('get pods --no-headers');
      assert.equal(stdout.match(/ Running /g)?.length, 6, stdout);
      assert.match(stderr, /^Warning: .*\bus\b/m);
      const explained = await shop.explain('deployment/web');
      progress.print(explained);
      assert.match(explained, /^ +us +0 +2 failed over$/m);
    });
    await progress.step('Failing back', async () => {
      const watch = shop.kubectl.start('get deployment/web --watch -o jsonpath={.status.availableReplicas},');
      try {
        await watch.prints(/6,/);
        await federation.powerOn(lost!);
        await shop.runs({ eu: 2, us: 2, asia: 2 });
        await Promise.all(members.map((member) => shop.serves(member, 'v1 USD', 2)));
        await shop.rolledOut();
      } finally {
        await watch.stop();
      }
      const available = watch.stdout.split(',').slice(0, -1).map(Number);
      assert.ok(Math.min(...available) >= 6, `the available replicas were ${available.join(', ')}`);
      assert.doesNotMatch(await federation.status(), /Unreachable|Problems/);
    });
    await shop.remove();
  },
};
