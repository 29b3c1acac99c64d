/** The freezer on the kernel's cgroups, in each version that the machine has mounted. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { ExecutionContext } from 'ava';
import { freezeCgroup } from '../../../features/pod-faults/freeze-cgroup.js';
import { CgroupFreezer, FreezeExpiredError } from '../../../node-agent/cgroups/cgroup-freezer.js';
import { CGROUP_MOUNT, isUnifiedMount } from '../../../node-agent/cgroups/cgroup-tree.js';
import type { StartAsRoot } from '../../../runtime/process/root-process.js';
import { startDetached } from '../../../runtime/programs/root-script.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { waitFor } from '../../harness/deadlines.js';
import { asRoot } from '../../harness/skip-if.js';

const HOUR_MS = 3_600_000;
const never = (): Promise<void> => new Promise(() => {});

/** A process in a child of a nested slice, like a container in its pod's. */
function startPod(t: ExecutionContext, mount: string) {
  const isV2 = isUnifiedMount(mount);
  const directory = mkdtempSync(`${tmpdir()}/freezer`);
  const parent = `${path.basename(directory)}-pod.slice`;
  const top = path.join(mount, isV2 ? '' : 'freezer', `${path.basename(directory)}.slice`);
  const container = `${top}/${parent}/container`;
  const set = (isFrozen: boolean) =>
    writeFileSync(
      `${top}/${parent}/${isV2 ? 'cgroup.freeze' : 'freezer.state'}`,
      (isV2 ? ['0', '1'] : ['THAWED', 'FROZEN'])[Number(isFrozen)]!,
    );
  mkdirSync(container, { recursive: true });
  const child = spawn('cat');
  writeFileSync(`${container}/cgroup.procs`, String(child.pid));
  t.teardown(async () => {
    set(false);
    child.kill('SIGKILL');
    await once(child, 'exit');
    for (const cgroup of [container, `${top}/${parent}`, top]) rmdirSync(cgroup);
    rmSync(directory, { recursive: true });
  });
  const isFrozen = () =>
    /frozen 1|FROZEN/.test(readFileSync(`${container}/${isV2 ? 'cgroup.events' : 'freezer.state'}`, 'utf8'));
  const echo = () => once(child.stdout, 'data', void child.stdin.write('.'));
  const helpers: ChildProcess[] = [];
  const start: StartAsRoot = async (command) => {
    const helper = await startDetached(command);
    helpers.push(helper as ChildProcess);
    return helper;
  };
  const record = `${directory}/record`;
  const freezer = new CgroupFreezer(start, new SystemClock(), record, mount);
  return { top, parent, record, freezer, helpers, set, isFrozen, echo };
}

/** Returns an agent that has frozen the pod, and then hangs. It is in the cgroup above the pod's. */
function startAgent(t: ExecutionContext, mount: string, pod: ReturnType<typeof startPod>, limitMs: number) {
  const script = `
    import { writeFileSync } from 'node:fs';
    const { CgroupFreezer } = await import(${JSON.stringify(import.meta.resolve('../../../node-agent/cgroups/cgroup-freezer.js'))});
    const { startDetached } = await import(${JSON.stringify(import.meta.resolve('../../../runtime/programs/root-script.js'))});
    writeFileSync('${pod.top}/cgroup.procs', '0');
    const hang = () => { writeFileSync(1, 'frozen'); process.kill(process.pid, 'SIGSTOP'); };
    const freezer = new CgroupFreezer(startDetached, { monotonic: () => 0 }, '${pod.record}', '${mount}');
    await freezer.whileFrozen(['${pod.parent}'], ${limitMs}, hang);`;
  const agent = spawn(process.execPath, ['--input-type=module', '-e', script], { detached: true });
  const exited = once(agent, 'exit');
  t.teardown(async () => {
    agent.kill('SIGKILL');
    await exited;
  });
  return Promise.race([once(agent.stdout, 'data'), exited]).then(() => agent);
}

for (const mount of [CGROUP_MOUNT, `${CGROUP_MOUNT}/unified`].filter(
  (one) => one === CGROUP_MOUNT || existsSync(one),
)) {
  const version = `cgroup v${isUnifiedMount(mount) ? 2 : 1}`;

  asRoot(`promise 2: a pod is frozen only during the work, even if that fails (${version})`, async (t) => {
    const { freezer, parent, record, isFrozen, echo } = startPod(t, mount);
    t.deepEqual([freezer.canFreeze(parent), freezer.canFreeze('/absent')], [true, false]);
    await freezer.whileFrozen([parent], HOUR_MS, async () => void t.true(isFrozen()));
    await echo();
    await t.throwsAsync(
      freezer.whileFrozen([parent], HOUR_MS, () => Promise.reject(new Error('full'))),
      { message: 'full' },
    );
    await echo();
    t.false(existsSync(record));
  });

  asRoot(`a chaos freeze expires, gives way to a backup, and is refused during one (${version})`, async (t) => {
    const { freezer, parent, isFrozen, echo } = startPod(t, mount);
    const isRefused = () => t.throwsAsync(freezeCgroup(freezer, parent, HOUR_MS), { message: /already frozen/ });
    const fault = await freezeCgroup(freezer, parent, HOUR_MS);
    await isRefused();
    t.true(isFrozen());
    await freezer.whileFrozen([parent], HOUR_MS, async () => {
      t.regex((await fault.end()).interruption!, /a backup/);
      await isRefused();
      t.true(isFrozen());
    });
    const short = await freezeCgroup(freezer, parent, 2_000);
    await echo();
    t.is((await short.end()).interruption, undefined);
  });

  asRoot(`promise 1: work during which the pod was thawed fails (${version})`, async (t) => {
    const { freezer, parent, set } = startPod(t, mount);
    await t.throwsAsync(freezer.whileFrozen([parent], 100, never), { instanceOf: FreezeExpiredError });
    await t.throwsAsync(
      freezer.whileFrozen([parent], HOUR_MS, async () => set(false)),
      { message: /another process thawed/ },
    );
  });

  asRoot(`promise 2: a pod is thawed when the agent's process group and cgroup are killed (${version})`, async (t) => {
    const pod = startPod(t, mount);
    const agent = await startAgent(t, mount, pod, HOUR_MS);
    t.true(pod.isFrozen());
    t.is(readFileSync(`${pod.top}/cgroup.procs`, 'utf8'), `${agent.pid}\n`);
    process.kill(-agent.pid!, 'SIGKILL');
    await waitFor(() => !pod.isFrozen());
  });

  asRoot(`promise 2: a pod is thawed at the deadline while the agent hangs (${version})`, async (t) => {
    const pod = startPod(t, mount);
    await startAgent(t, mount, pod, 500);
    await t.notThrowsAsync(waitFor(() => !pod.isFrozen()));
  });

  asRoot(`promise 2: if the freezer's process is killed, the agent or its successor thaws (${version})`, async (t) => {
    const { freezer, parent, record, helpers, set, isFrozen } = startPod(t, mount);
    const killHelper = () => {
      copyFileSync(record, `${record}.saved`);
      helpers[0]!.kill('SIGKILL');
      return never();
    };
    await t.throwsAsync(freezer.whileFrozen([parent], HOUR_MS, killHelper), { message: /was killed/ });
    t.false(isFrozen());
    set(true);
    await waitFor(isFrozen);
    await new CgroupFreezer(startDetached, new SystemClock(), `${record}.saved`, mount).thawRecorded();
    t.false(isFrozen());
  });
}
