/** `npm start` as run from a terminal: its memory use, and how it exits. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { deadlineFor } from '../../harness/deadlines.js';
import { whyNoKernel } from '../../harness/service-model/kernel-node.js';
import { root } from '../../harness/source-rules.js';
import { newDataDirectory } from '../../harness/cluster/troupe-process.js';
import { unsharedPssKb } from '../../harness/cluster/unshared-memory.js';

/**
 * What the server may use beyond an empty process of the same Node.js, whose own size differs by 4 MB between versions.
 * The kernel's kB are 1,024 bytes.
 */
const ownPssMaxKb = 65_000_000 / 1_024;
/** V8 frees the memory that only startup needed, about 20 MB, 100 to 110 s after its last major collection. */
const idleWithinMs = deadlineFor(120_000);
const lookEveryMs = 5_000;

interface Started {
  readonly npm: ChildProcess;
  readonly data: string;
  readonly output: () => string;
}

/** Another test's `troupe status` queries every cluster that it can reach, after which the server has not been idle. */
const inOwnNetwork = whyNoKernel() ? [] : ['unshare', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'];

/** Starts in a new process group, as a terminal does. `prefix` must exec the command. */
async function npmStart(t: ExecutionContext, prefix: readonly string[] = []): Promise<Started> {
  const data = newDataDirectory();
  const flags = ['--runtime', 'simulated', '--api', '127.0.0.1:0', '--data', data];
  const [program, ...args] = [...prefix, 'npm', 'start', '--', ...flags];
  const npm = spawn(program!, args, {
    cwd: root,
    env: { ...process.env, TROUPE_TEST_FREEZE: '0' }, // Frozen objects take more memory.
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  t.teardown(() => {
    if (npm.exitCode === null && npm.signalCode === null) process.kill(-npm.pid!, 'SIGKILL');
    rmSync(data, { recursive: true, force: true });
  });
  let output = '';
  for (const stream of [npm.stdout, npm.stderr]) stream.on('data', (chunk) => (output += String(chunk)));
  while (!output.includes('Try next:')) {
    if (npm.exitCode !== null) throw new Error(output);
    await pause(20);
  }
  return { npm, data, output: () => output };
}

/** The PIDs of a process and all its descendants. */
function treeOf(pid: number): number[] {
  const children = readdirSync(`/proc/${pid}/task`).flatMap((task) =>
    readFileSync(`/proc/${pid}/task/${task}/children`, 'utf8').split(' ').filter(Boolean).map(Number),
  );
  return [pid, ...children.flatMap(treeOf)];
}

async function emptyNodeKb(): Promise<number> {
  const script = "fs.writeSync(1, 'started'); fs.readSync(0, Buffer.alloc(1))";
  const empty = spawn(process.execPath, ['-e', script], { env: {}, stdio: ['pipe', 'pipe', 'inherit'] });
  await once(empty.stdout, 'data');
  const kilobytes = unsharedPssKb([empty.pid!]);
  empty.stdin.end();
  return kilobytes;
}

/**
 * The median memory use of three idle servers, which keeps falling for a while after startup. Equal servers differ by
 * up to 2.5 MB, depending on how the C library's heap has fragmented.
 */
async function idleKb(pids: readonly number[], pssMaxKb: number): Promise<number> {
  for (let waitedMs = 0; ; waitedMs += lookEveryMs) {
    await pause(lookEveryMs);
    const kilobytes = pids.map((pid) => unsharedPssKb([pid])).sort((a, b) => a - b)[1]!;
    if (kilobytes < pssMaxKb || waitedMs >= idleWithinMs) return kilobytes;
  }
}

test.serial(
  'an idle `npm start` consists of only npm and the server, and the server uses less than 65 MB more than an empty Node.js',
  async (t) => {
    const servers = await Promise.all([1, 2, 3].map(() => npmStart(t, inOwnNetwork)));
    const pids = servers.map(({ data }) => JSON.parse(readFileSync(path.join(data, 'run.json'), 'utf8')).pid as number);
    const { npm } = servers[0]!;
    t.deepEqual(treeOf(npm.pid!), [npm.pid, pids[0]]);
    const pssMaxKb = (await emptyNodeKb()) + ownPssMaxKb;
    const kilobytes = await idleKb(pids, pssMaxKb);
    t.log(`${kilobytes} kB, of at most ${Math.round(pssMaxKb)} kB`);
    t.true(kilobytes < pssMaxKb, `${kilobytes} kB`);
    npm.kill('SIGTERM');
    t.deepEqual(await once(npm, 'exit'), [0, null], 'npm forwards SIGTERM and waits');
  },
);

test.serial("Ctrl-C stops the cluster gracefully, although npm repeats the terminal's signal", async (t) => {
  const { npm, output } = await npmStart(t);
  process.kill(-npm.pid!, 'SIGINT');
  t.deepEqual(await once(npm, 'exit'), [0, null]);
  t.is(output().match(/SIGINT: stopping/g)?.length, 1);
});

const npmRun = (words: string, more: NodeJS.ProcessEnv = {}) =>
  spawnSync('npm', words.split(' '), {
    cwd: root,
    env: { ...process.env, ...more },
    encoding: 'utf8',
  });

test.serial('`npm stop` stops what `npm start` started', async (t) => {
  const { npm, data } = await npmStart(t);
  const ended = once(npm, 'exit');
  t.is(npmRun(`stop -- --data ${data}`).status, 0);
  t.deepEqual(await ended, [0, null]);
});

test.serial(
  'the built-in client does nothing if npm consumed a flag that selects the target or a dry run',
  async (t) => {
    const { data } = await npmStart(t);
    const settings = path.join(data, 'npmrc');
    // The npm that runs the tests passes on its own configuration, which must not apply to this user.
    const configuration = { npm_config_userconfig: settings, npm_config_yes: undefined };
    const env = { KUBECONFIG: path.join(data, 'admin.kubeconfig'), ...configuration };
    const created = npmRun('run k -- create job kept --image=busybox:1', env);
    t.is(created.status, 0, created.stderr);
    for (const [flag, value] of [
      ['-n', ' shop'],
      ['--namespace', '=shop'],
    ])
      t.regex(
        npmRun(`run k delete job kept ${flag}${value}`, env).stderr,
        new RegExp(`npm consumed ${flag}, so nothing was done`),
      );
    t.regex(npmRun('run k apply --dry-run -- -f deploy/examples/hello.yaml', env).stderr, /npm consumed --dry-run, so/);
    t.regex(npmRun('run k get pods -A', env).stderr, /npm consumed -A, so nothing was done/);
    writeFileSync(settings, 'yes=false\nforce=true\n');
    const listed = npmRun('run k get jobs,deployments', env);
    t.regex(listed.stdout, /kept/, "npm's configuration is not mistaken for a consumed flag");
    t.notRegex(listed.stdout, /hello/);
  },
);
