import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { whyNoCluster } from '../harness/cluster/cluster-processes.js';
import { waitFor } from '../harness/deadlines.js';
import { runTroupe, startTroupe } from '../harness/cluster/troupe-process.js';
import { rawApi } from '../harness/cluster/raw-api.js';
import { allObjects } from '../harness/releases/all-objects.js';
import { allowedChangesOf, changesOf, isWrittenAfterListing } from './changes.js';
import { dayAfterRecording, whyNoFixedTime } from '../harness/releases/fixed-time.js';
import { objectsOf, releases, type Setting, unpack } from '../harness/releases/release.js';
import { startOn } from './running.js';

/** Long enough for the controllers' initial sync and the changes that follow from it. */
const settleMs = 8_000;
const restartMs = 2_000;

/** By release, the objects that controllers act on now but that the release only stored. */
const BEGUN: Readonly<Record<string, readonly string[]>> = {
  '531b6ce': [
    'cronjobs.batch: shop/nightly, 1 in all',
    'daemonsets.apps: shop/logs, 1 in all',
    'horizontalpodautoscalers.autoscaling: shop/web, 1 in all',
    'jobs.batch: shop/import, 1 in all',
    'statefulsets.apps: shop/db, 1 in all',
  ],
};

for (const release of releases) {
  for (const setting of ['embedded', 'redis'] as const) {
    const why = whyNoFixedTime ?? (setting === 'redis' ? whyNoCluster() : undefined);
    const title = `controllers change only what they may in what ${release} stored (${setting})`;
    if (why) test.skip(`${title} (skipped: ${why})`, () => {});
    else test.serial(title, (t) => changesOnlyWhatItMay(t, release, setting));
  }
}

async function changesOnlyWhatItMay(t: ExecutionContext, release: string, setting: Setting): Promise<void> {
  const troupe = await startOn(t, release, setting);
  const expected = BEGUN[release] ?? [];
  await pause(settleMs);
  await waitFor(() => begun(troupe.log()).length >= expected.length);
  const changes = changesOf(
    objectsOf(release, setting),
    await allObjects(rawApi(troupe.kubeconfig, { verifyServer: false })),
  ).filter((change) => !isWrittenAfterListing(release, change));
  t.true(changes.length > 0, 'nodes have reported since');
  t.deepEqual(
    changes.filter((line) => !allowedChangesOf(release).some(({ change }) => change.test(line))),
    [],
  );
  t.deepEqual(begun(troupe.log()), expected);
  await troupe.restartGateway();
  await pause(restartMs);
  t.deepEqual(begun(troupe.log()), expected, 'the next start has nothing to tell');
}

/** Returns, by resource type, the log's reports of objects that an earlier version stored but did not act on. */
function begun(log: string): string[] {
  const lines = log.split('\n').filter((line) => line.includes('were inactive until now'));
  const told = lines.map((line) => JSON.parse(line) as { msg: string; count: number; first: string[] });
  return told.map(({ msg, count, first }) => `${msg.split(' ')[1]}: ${first.join(' ')}, ${count} in all`).sort();
}

const atFixedTime = whyNoFixedTime ? test.skip : test;
const skipped = whyNoFixedTime ? ` (skipped: ${whyNoFixedTime})` : '';

atFixedTime(`a kubeconfig from a released version still works after an upgrade${skipped}`, async (t) => {
  for (const release of releases) {
    const data = path.join(unpack(release, 'embedded'), 'data');
    const kept = readFileSync(path.join(data, 'admin.kubeconfig'), 'utf8');
    const as = dayAfterRecording(release);
    const troupe = await startTroupe(t, { data, as });
    const copy = path.join(data, 'kept.kubeconfig');
    writeFileSync(copy, kept.replace(/server: .*/, `server: ${troupe.url}`));
    const { stdout } = await runTroupe(['k', '--kubeconfig', copy, 'get', 'namespace', 'shop', '-o', 'name'], as);
    t.is(stdout, 'namespace/shop\n');
  }
});
