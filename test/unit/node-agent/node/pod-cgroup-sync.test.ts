import test from 'ava';
import { agentLimits } from '../../../../node-agent/agent-limits.js';
import { PodCgroupSync } from '../../../../node-agent/node/pod-cgroup-sync.js';
import type { PodCgroup } from '../../../../node-agent/cgroups/cgroup-shares.js';
import { ManualClock } from '../../../harness/stage/manual-clock.js';

const running = (uid: string, cpu = '100m') => ({
  uid,
  sandbox: { running: true },
  pod: { metadata: { uid }, spec: { containers: [{ name: 'c', resources: { requests: { cpu } } }] } },
});

function openShares() {
  const clock = new ManualClock(0);
  const stage = { clock, pods: [] as ReturnType<typeof running>[], told: [] as string[], isRefused: false };
  const applyPodCgroups = async (pods: readonly PodCgroup[]) => {
    stage.told.push(pods.map(({ parent }) => parent.at(-1)).join(''));
    if (stage.isRefused) throw new Error('refused');
  };
  const machine = { cgroupDriver: 'cgroupfs', hasUnifiedCgroups: false };
  const shares = new PodCgroupSync({ clock, machine, runtime: { applyPodCgroups }, pods: () => stage.pods } as never);
  const run = async (...pods: typeof stage.pods) => {
    stage.pods = pods;
    shares.changed();
    await clock.advance(agentLimits.sharesDelayMs);
  };
  return { stage, run, shares };
}

test('a pod cgroup is applied only when that pod is added, resized or removed', async (t) => {
  const { stage, run } = openShares();
  await run(running('a'));
  await run(running('a'), running('b'));
  await run(running('a', '200m'), running('b'));
  await run(running('b'));
  t.deepEqual(stage.told, ['a', 'b', 'a', 'a']);
});

test('all pod cgroups are reapplied every minute, also after a change that affected none', async (t) => {
  const { stage, run } = openShares();
  await run(running('a'), running('b'));
  await run(running('a'), running('b'));
  await stage.clock.advance(agentLimits.sharesAgainMs);
  await stage.clock.advance(agentLimits.sharesAgainMs);
  t.deepEqual(stage.told, ['ab', 'ab', 'ab']);
});

test('after a failure, the next change applies all pod cgroups', async (t) => {
  const { stage, run } = openShares();
  stage.isRefused = true;
  await run(running('a'));
  stage.isRefused = false;
  await run(running('a'), running('b'));
  t.deepEqual(stage.told, ['a', 'ab']);
});

test('a pod that is being resized is applied even if it has not changed', async (t) => {
  const { stage, run, shares } = openShares();
  await run(running('a'), running('b'));
  await shares.apply('b');
  t.deepEqual(stage.told, ['ab', 'b']);
});
