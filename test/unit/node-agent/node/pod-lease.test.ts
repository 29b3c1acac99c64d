import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { PodLease } from '../../../../node-agent/node/pod-lease.js';
import { SiteMembership } from '../../../../node-agent/node/site-membership.js';
import { silentLogger as logger } from '../../../../runtime/process/logger.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import type { PodLeaseReply } from '../../../../schemas/sites/pod-lease.js';
import { siteSettings } from '../../../../schemas/sites/site.js';
import { openSiteStore } from '../../../../server/node/machine-site.js';
import { ManualClock, settle } from '../../../harness/manual-clock.js';

async function underStop() {
  const clock = new ManualClock();
  const site = new SiteMembership({ logger });
  const replies: ((reply: PodLeaseReply) => void)[] = [];
  const link = { ask: () => new Promise<never>((resolve) => replies.push(resolve as never)) };
  const waiting = ['a', 'b'];
  const lease = new PodLease({ clock, logger, link, site, waiting: () => [...waiting], onChange() {} });
  const require = (afterSeconds: number) =>
    site.receive({ site: siteSettings('shop', { disconnection: { policy: 'Stop', afterSeconds } }) });
  require(100);
  await lease.start();
  const reply = async (message: PodLeaseReply) => {
    await settle();
    replies.shift()!(message);
    await settle();
    await clock.advance(0);
  };
  const admit = (uid: string) => lease.admit({ metadata: { uid } } as Pod, false);
  await settle();
  return { clock, lease, waiting, require, reply, admit };
}

test('pods wait for a grant that covers all of them, and revoked ones are stopped', async (t) => {
  const { waiting, reply, admit } = await underStop();
  waiting.push('c');
  await reply({ seconds: 100 });
  t.is(admit('a'), 'wait');
  await reply({ seconds: 100, revoked: ['c'] });
  t.deepEqual(waiting.map(admit), ['run', 'run', 'stop']);
});

test('a lease counts from its request, and only a shorter duration applies without a grant', async (t) => {
  const { clock, lease, require, reply } = await underStop();
  await clock.advance(10_000);
  await reply({ seconds: 100 });
  t.is(lease.overdueMs, -90_000);
  require(500);
  t.is(lease.overdueMs, -90_000);
  require(30);
  t.is(lease.overdueMs, -30_000);
});

test('a saved lease outlasts a restart of the agent but not a reboot, and a damaged one is reported', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'pod-lease-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  const open = (bootId: string, uptimeMs: number) =>
    openSiteStore(directory, { bootId, uptimeMs: () => uptimeMs }).lease;
  t.is(await open('one', 0).load(), undefined);
  await open('one', 1_000).save({ seconds: 60, leftMs: 60_000 });
  t.deepEqual(await open('one', 21_000).load(), { seconds: 60, leftMs: 40_000 });
  t.deepEqual(await open('two', 0).load(), { seconds: 60, leftMs: 0 });
  for (const damaged of ['{', '{}']) {
    writeFileSync(join(directory, 'pod-lease.json'), damaged);
    await t.throwsAsync(open('one', 0).load(), { message: /pod-lease\.json/ });
  }
});
