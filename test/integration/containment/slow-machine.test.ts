/** Each reconcile takes 0.7 CPU seconds, which here lasts longer than the stall limit. */
import { setTimeout as pause } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { CpuQuota } from '../../harness/cluster/cpu-quota.js';
import { isLong } from '../../harness/test-size.js';
import { type DefectiveCluster, DEPLOYMENTS, startSingle, startThreeHosts } from './defective-cluster.js';

const touch = (cluster: DefectiveCluster) =>
  cluster.send('PATCH', `${DEPLOYMENTS}/slow`, { metadata: { labels: { at: String(Date.now()) } } }).catch(String);

async function setsNothingAside(t: ExecutionContext, cluster: DefectiveCluster) {
  const pids = cluster.processes.map(({ pid }) => pid);
  await cluster.deploy('slow', 'controller.slow');
  for (let i = 0; i < 2; i++) {
    const touched = touch(cluster);
    await pause(400);
    for (const pid of pids) process.kill(pid, 'SIGSTOP');
    await pause(isLong ? 60_000 : 4_000);
    for (const pid of pids) process.kill(pid, 'SIGCONT');
    await touched;
    await cluster.deploy(`after-${i}`);
  }
  if (isLong) {
    const quotas = pids.map((pid) => CpuQuota.confine([pid], 0.05));
    for (const end = Date.now() + 600_000; Date.now() < end; await pause(5_000)) await touch(cluster);
    t.log(`Throttled periods: ${quotas.map(({ periods }) => `${periods.throttled} of ${periods.all}`).join(', ')}`);
    for (const quota of quotas) quota.remove();
    await cluster.deploy('last');
  }
  t.deepEqual([await cluster.problems(), cluster.restarts], [[], []]);
}

const machine = isLong ? 'stopped for a minute, or gets 5 % of a core for ten,' : 'stopped';

test(`\`troupe up\` that is ${machine} sets nothing aside`, async (t) => setsNothingAside(t, await startSingle(t)));

if (isLong)
  test(`each of three hosts that is ${machine} sets nothing aside`, async (t) =>
    setsNothingAside(t, await startThreeHosts(t)));
