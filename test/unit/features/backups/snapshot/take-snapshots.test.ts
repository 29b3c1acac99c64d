import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { Transform } from 'node:stream';
import test, { type ExecutionContext } from 'ava';
import type { JobContext } from '../../../../../features/backups/node/job-context.js';
import type { BackupOptions } from '../../../../../features/backups/restic/restic.js';
import { Baselines } from '../../../../../features/backups/snapshot/baselines.js';
import { DisturbedError, whilePaused } from '../../../../../features/backups/snapshot/pause-pods.js';
import { takeSnapshots } from '../../../../../features/backups/snapshot/take-snapshots.js';
import type { CgroupFreezer } from '../../../../../node-agent/cgroups/cgroup-freezer.js';
import type { StartAsRoot } from '../../../../../runtime/process/root-process.js';
import type { AgentView } from '../../../../../node-agent/node/agent-features.js';
import { startDetached } from '../../../../../runtime/programs/root-script.js';
import { ForegroundClock, SystemClock } from '../../../../../runtime/process/clock.js';
import type { BackupMethod } from '../../../../../schemas/backups/volume-backup.js';
import { onLinux } from '../../../../harness/skip-if.js';

const access = { target: '/none', repository: 'r', password: '', credentials: {} };
const volume = { namespace: 'shop', claim: 'db', volume: 'pv' };

/** A node without pods, whose kernel cannot protect a live volume. restic is a stand-in. */
function setUp(t: ExecutionContext) {
  const root = mkdtempSync(`${tmpdir()}/troupe-snapshot-`);
  t.teardown(() => rmSync(root, { recursive: true }));
  mkdirSync(`${root}/volume`);
  writeFileSync(`${root}/volume/file`, 'rows');
  const evictionHard: Record<string, string> = {};
  const hooks = { onRequest: (_line: string): void => {}, onUpload: async (_signal: AbortSignal): Promise<void> => {} };
  const start: StartAsRoot = async (command) => {
    const child = await startDetached(command.join().includes('MS_NOSYMFOLLOW') ? ['false'] : command);
    const stdin = new Transform({
      transform: (line, _, done) => {
        hooks.onRequest(String(line).trim());
        done(null, line);
      },
    });
    stdin.pipe(child.stdin).on('error', () => {});
    return { stdin, stdout: child.stdout, stderr: child.stderr, kill: () => child.kill() };
  };
  const stored: object[] = [];
  const context = {
    agent: {
      clock: new ForegroundClock(),
      random: { uuid: () => '1' },
      runtime: { info: async () => ({}) },
      logger: { info: () => {} },
      options: { evictionHard },
      pods: () => [],
    },
    baselines: new Baselines(new SystemClock()),
    disk: () => ({ root, pathOf: () => `${root}/volume`, startDetached: start }),
    openRestic: async (_: unknown, options: { signal: AbortSignal }) => ({
      ensure: async () => {},
      backUpDirectory: async (path: string, { readsAll }: BackupOptions) => {
        await hooks.onUpload(options.signal);
        stored.push({ path: path.slice(root.length), content: readFileSync(`${path}/file`, 'utf8'), readsAll });
        return { id: 'id', bytes: 4 };
      },
    }),
    signal: new AbortController().signal,
    progress: () => {},
  } as unknown as JobContext;
  const take = (method: BackupMethod = 'Pause') =>
    takeSnapshots({ volumes: [{ ...volume, method, access }], tag: 'tag', pauseLimitMs: 1 }, context);
  return { root, evictionHard, hooks, stored, take };
}

for (const method of ['Pause', 'Live'] as const)
  onLinux(`${method} stores every file of a local copy and removes it, and fails without the volume`, async (t) => {
    const { root, stored, take } = setUp(t);
    t.like(await take(method), [{ id: 'id' }]);
    t.deepEqual(stored, [{ path: '/.staging-1/volume', content: 'rows', readsAll: true }]);
    t.deepEqual(readdirSync(root), ['volume']);
    rmSync(`${root}/volume`, { recursive: true });
    await t.throwsAsync(take(method), { message: /is missing on the node/ });
  });

onLinux('a copy that would cause disk pressure is refused, with the names of the other methods', async (t) => {
  const { root, evictionHard, stored, take } = setUp(t);
  evictionHard['imagefs.available'] = '1Pi';
  await t.throwsAsync(take(), { message: /needs 1 MB, but the node can spare only 0.*Command, Live or Skip$/ });
  t.deepEqual([stored, readdirSync(root)], [[], ['volume']]);
});

onLinux('a copy is given up when the disk fills during the upload', async (t) => {
  const { root, evictionHard, hooks, take } = setUp(t);
  hooks.onUpload = async (signal) => {
    evictionHard['nodefs.available'] = '1Pi';
    await once(signal, 'abort');
    signal.throwIfAborted();
  };
  await t.throwsAsync(take(), { message: /became too full/ });
  t.deepEqual(readdirSync(root), ['volume']);
});

onLinux('promise 1: a copy that another process disturbs is repeated twice, and then fails', async (t) => {
  const { root, hooks, stored, take } = setUp(t);
  let writes = 5;
  hooks.onRequest = (line) => {
    if (line === 'verify' && writes > 0) writeFileSync(`${root}/volume/${writes--}`, '');
  };
  await t.throwsAsync(take(), { message: /outside the paused pods/ });
  await take();
  t.is(stored.length, 1);
});

function pausing(canFreeze = true) {
  const calls: string[] = [];
  const podOf = (uid: string, claimName: string) => ({
    uid,
    key: uid,
    runningIds: [`${uid}-1`],
    volumePaths: new Map(),
    pod: {
      metadata: { namespace: 'shop' },
      spec: {
        containers: [{ volumeMounts: [{ name: 'v' }] }],
        volumes: [{ name: 'v', persistentVolumeClaim: { claimName } }],
      },
    },
    suspendProbes: () => {
      calls.push(`suspend ${uid}`);
      return () => calls.push(`resume ${uid}`);
    },
  });
  const pods = [podOf('a', 'db'), podOf('b', 'other')];
  const agent = { pods: () => pods, machine: { cgroupDriver: 'systemd' } } as unknown as AgentView;
  const whileFrozen: CgroupFreezer['whileFrozen'] = (parents, _, work) => work().then(() => calls.push(...parents));
  const freezer = { canFreeze: (_parent: string) => canFreeze, whileFrozen } as CgroupFreezer;
  const run = (work = (): unknown => 0) =>
    whilePaused(agent, freezer, [{ ...volume, path: '/v' }], 1, async () => void work());
  return { calls, pods, podOf, run };
}

test('promise 2: only the pods that mount the claim are frozen, without their probes', async (t) => {
  const { calls, run } = pausing();
  await run();
  t.deepEqual(calls, ['suspend a', 'troupe-besteffort-poda.slice', 'resume a']);
});

test('promise 1: a pause fails if a container or pod starts meanwhile, or a pod cannot be frozen', async (t) => {
  const { calls, pods, podOf, run } = pausing();
  await t.throwsAsync(
    run(() => pods[0]!.runningIds.push('a-2')),
    { instanceOf: DisturbedError },
  );
  await t.throwsAsync(
    run(() => pods.push({ ...podOf('c', 'db'), runningIds: [] })),
    { instanceOf: DisturbedError },
  );
  t.is(calls.at(-1), 'resume a');
  await t.throwsAsync(pausing(false).run(), { message: 'the node has no cgroup freezer for pod a' });
});
