import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { PodLease } from '../../../../node-agent/node/pod-lease.js';
import { SiteMembership } from '../../../../node-agent/node/site-membership.js';
import { silentLogger as logger } from '../../../../runtime/process/logger.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import type { PodLeaseReply } from '../../../../schemas/sites/pod-lease.js';
import { siteSettings } from '../../../../schemas/sites/site.js';
import { openSiteStore, readUnnoticedExpiryMs } from '../../../../server/node/machine-site.js';
import { waitFor } from '../../../harness/deadlines.js';
import { ManualClock, settle } from '../../../harness/stage/manual-clock.js';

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

function temporaryDirectory(t: ExecutionContext): string {
  const directory = mkdtempSync(join(tmpdir(), 'pod-lease-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  return directory;
}

const bootAt = (bootId: string, uptimeMs: number) => ({ bootId, uptimeMs: () => uptimeMs });

test('a saved lease outlasts a restart of the agent but not a reboot', async (t) => {
  const directory = temporaryDirectory(t);
  const open = (bootId: string, uptimeMs: number) =>
    openSiteStore(directory, (file) => t.fail(file), bootAt(bootId, uptimeMs)).lease;
  t.is(await open('one', 0).load(), undefined);
  await open('one', 1_000).save({ seconds: 60, leftMs: 60_000 });
  t.deepEqual(await open('one', 21_000).load(), { seconds: 60, leftMs: 40_000 });
  t.deepEqual(await open('two', 0).load(), { seconds: 60, leftMs: 0 });
  await open('two', 0).save(undefined);
  t.is(await open('two', 0).load(), undefined);
});

for (const damaged of [['site.json'], ['pod-lease.json'], ['site.json', 'pod-lease.json']])
  test(`damage to ${damaged.join(' and ')} is reported and lets no pod run beyond the lease`, async (t) => {
    const [directory, clock, reported] = [temporaryDirectory(t), new ManualClock(), [] as string[]];
    const store = openSiteStore(directory, (file) => reported.push(basename(file)), bootAt('one', 0));
    await store.settings.save(siteSettings('shop', { disconnection: { policy: 'Stop', afterSeconds: 100 } }));
    await store.lease.save({ seconds: 100, leftMs: 100_000 });
    // The result is still valid JSON.
    for (const file of damaged.map((name) => join(directory, name)))
      writeFileSync(file, readFileSync(file, 'utf8').replace('"Stop"', '"Keep"').replace(':100000', ':900000'));
    const siteStore = { ...store, lease: { ...store.lease, save: async () => {} } };
    const site = new SiteMembership({ logger, siteStore });
    const link = { ask: () => new Promise<never>(() => {}) };
    const lease = new PodLease({ clock, logger, link, site, siteStore, waiting: () => [], onChange() {} });
    await site.load();
    await lease.start();
    t.deepEqual(reported, damaged);
    if (!damaged.includes('pod-lease.json')) await clock.advance(100_000);
    const pod = { metadata: { uid: 'a' } } as Pod;
    t.deepEqual([lease.admit(pod, true), lease.admit(pod, false)], ['stop', 'wait']);
  });

test('the agent records that it has noticed the expiry of its lease', async (t) => {
  const [directory, clock] = [temporaryDirectory(t), new ManualClock()];
  const siteStore = openSiteStore(directory, (file) => t.fail(file), {
    bootId: 'one',
    uptimeMs: () => clock.monotonic(),
  });
  const unnoticedMs = (bootId = 'one') => readUnnoticedExpiryMs(directory, bootAt(bootId, 70_000));
  t.is(await unnoticedMs(), undefined);
  await siteStore.lease.save({ seconds: 60, leftMs: 60_000 });
  t.is(await unnoticedMs(), 10_000);
  t.falsy(await unnoticedMs('two'), 'no container outlasts a reboot');
  const [site, link] = [new SiteMembership({ logger }), { ask: () => new Promise<never>(() => {}) }];
  await new PodLease({ clock, logger, link, site, siteStore, waiting: () => [], onChange() {} }).start();
  await clock.advance(60_000);
  await waitFor(async () => (await unnoticedMs()) === undefined);
});
