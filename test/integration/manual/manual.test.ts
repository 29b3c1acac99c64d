/** Runs the `sh` blocks of the getting-started and installation pages as they are written. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import Docker from 'dockerode';
import { makeServerImages, whyNoServers } from '../../harness/fixtures/server-images.js';
import { whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { findServer } from '../../harness/programs/debian-binary.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { findKubectl } from '../../harness/programs/kubectl.js';
import { installCommand, scriptOf } from '../../harness/manual.js';
import { freePort } from '../../harness/cluster/nats-server.js';
import { type IsolatedMachine, onIsolatedMachine } from '../../harness/cluster/isolated-machine.js';
import { root } from '../../harness/source-rules.js';
import { noUpstream } from '../../harness/cluster/troupe-process.js';

const kubectl = findKubectl();
const whyNoKubectl = kubectl.binary === undefined ? kubectl.why : undefined;
const haproxy = findServer('haproxy');

const SCRIPT_TIMEOUT_MS = 6 * 60_000;
const STOP_TIMEOUT_MS = 60_000;

/** Removes the clusters that a failed script leaves behind. Detached clusters are not in its process group. */
const cleanUp = `trap 'for data in .troupe .troupe-large; do
  if [ -e $data/run.json ]; then troupe down --data $data --purge --yes; fi
done' EXIT`;

/** Runs a script in a new directory that looks like a checkout, and returns its output. Fails at the first error. */
async function run(t: ExecutionContext, script: string, machine?: IsolatedMachine): Promise<string> {
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-manual-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  for (const name of ['package.json', 'cli']) symlinkSync(path.join(root, name), path.join(directory, name));
  const programs = [findServer('nats-server'), findServer('redis-server'), haproxy, kubectl];
  const directories = programs.flatMap(({ binary }) => (binary === undefined ? [] : path.dirname(binary)));
  const env = {
    ...process.env,
    ...machine?.owner.env,
    PATH: [installCommand(directory), ...directories, process.env['PATH']].join(':'),
    KUBECONFIG: '',
    HOME: directory,
    no_proxy: '*',
  };
  const [command, ...args] = [...(machine?.owner.entering ?? []), 'bash', '-exc', `exec 2>&1\n${cleanUp}\n${script}`];
  const shell = spawn(command!, args, { cwd: directory, env, detached: true, stdio: ['ignore', 'pipe', 'ignore'] });
  const kill = () => signalGroup(shell.pid!, 'SIGKILL');
  process.once('exit', kill);
  let printed = '';
  shell.stdout.setEncoding('utf8').on('data', (chunk: string) => {
    printed += chunk;
  });
  const closed = once(shell, 'close'); // Resolves when the last background job has exited.
  const finished = await within(SCRIPT_TIMEOUT_MS, once(shell, 'exit'));
  signalGroup(shell.pid!, 'SIGTERM');
  const stopped = await within(STOP_TIMEOUT_MS, closed);
  kill();
  shell.stdout.destroy();
  process.off('exit', kill);
  t.true(finished, `The script timed out:\n${printed}`);
  t.true(stopped, `The script's processes did not exit after SIGTERM:\n${printed}`);
  t.is(shell.exitCode, 0, printed);
  return printed;
}

/** Returns whether `event` happens before the timeout. */
const within = (timeoutMs: number, event: Promise<unknown>): Promise<boolean> =>
  Promise.race([event.then(() => true), sleep(timeoutMs, false, { ref: false })]);

function signalGroup(group: number, signal: NodeJS.Signals): void {
  try {
    process.kill(-group, signal);
  } catch {
    // The group has no processes left.
  }
}

/** Returns `declare`, or a function that skips the test if there is a reason. */
const unless = <Declare>(why: string | undefined, declare: Declare) =>
  why === undefined ? declare : (title: string) => test.skip(`${title} (skipped: ${why})`, () => {});

const whyNoTutorial = whyNoKubectl ?? whyNoServers() ?? (haproxy.binary === undefined ? haproxy.why : undefined);

unless(whyNoTutorial, onIsolatedMachine)(
  "the tutorial's database keeps its data, and HTTPS works",
  async (t, machine) => {
    // Tests reach no registry, so Debian's PostgreSQL takes the place of the official image.
    const docker = new Docker({ socketPath: new URL(machine.owner.env!['DOCKER_HOST']!).pathname });
    await makeServerImages(docker);
    await docker.getImage('troupe/test-postgresql:1').tag({ repo: 'postgres', tag: '15' });
    const output = await run(t, scriptOf('getting-started/first-application.md'), machine);
    t.regex(output, /^ +42$/m);
    t.regex(output, /^ok$/m);
  },
);

const quickStart = (step: string): string => scriptOf('getting-started/quick-start.md', step);

/** The README's two blocks, without the tests and the purge. Its first command runs in a terminal of its own. */
function readmeScript(): string {
  const blocks = readFileSync(path.join(root, 'README.md'), 'utf8').split('```');
  const [start = ''] = blocks[1]!.trim().split(/ +#/);
  const commands = blocks[3]!.split('\n').filter((line) => !line.includes('--purge'));
  return [
    `${start} > first.log 2>&1 &`,
    "until grep 'Try next' first.log; do kill -0 $!; sleep 1; done",
    ...commands,
  ].join('\n');
}

unless(whyNoKubectl, onIsolatedMachine)(
  'the README, the quick start and the Compose guide run in sequence on one cluster',
  async (t, machine) => {
    // Tests reach no registry, so Debian's busybox takes the place of the official image.
    const docker = new Docker({ socketPath: new URL(machine.owner.env!['DOCKER_HOST']!).pathname });
    await docker.getImage(TEST_IMAGE).tag({ repo: 'busybox', tag: '1.37' });
    const script = [
      readmeScript(),
      ...['1. Start the cluster', '2. Use it', '3. Crash it', '4. Simulate a large cluster'].map(quickStart),
      `troupe settings set ${noUpstream.join(' ')}`,
      // The crash has ended the demo's page.
      'troupe up --detach --demo',
      scriptOf('guides/compose.md', 'Deploy a stack'),
      'echo "ENV RELEASE=2" >> Dockerfile',
      'troupe stack deploy shop',
      'echo kept | troupe stack exec shop file_store tee /data/note.txt',
      'troupe stack rm shop',
      'troupe stack deploy --no-build shop',
      `troupe stack exec shop web sh -c 'echo "$RELEASE $(wget -qO- file_store:9000/note.txt)"'`,
      `troupe stack exec shop web sh -c 'exit 3' || echo "code $?"`,
      scriptOf('guides/compose.md', 'Remove a stack'),
      quickStart('5. Clean up'),
      'test ! -e .troupe',
    ];
    const output = await run(t, script.join('\n'), machine);
    t.regex(output, /^hello +\d\/5 /m);
    t.is(output.match(/deployment "hello" successfully rolled out/g)?.length, 2);
    t.regex(output, /^web +created +healthy +\S+:8080->8000\/tcp$/m);
    t.regex(output, /^Hello$/m);
    t.regex(output, /^file_store +unchanged +healthy\nweb +updated /m);
    t.regex(output, /^2 kept$/m);
    t.regex(output, /^code 3$/m);
    t.regex(output, /^Deleted volumes: shop-data-/m);
  },
);

unless(whyNoKubectl, onIsolatedMachine)(
  'one node is installed, shared, restored and uninstalled',
  async (t, machine) => {
    const backUp = scriptOf('operations/backup.md', 'Back up to a file');
    const [restore, deleteOldStore] = scriptOf('operations/restore.md', 'Restore from a file').split('\n');
    const script = [
      scriptOf('install/single-node.md', 'Start and stop'),
      scriptOf('install/single-node.md', 'Settings'),
      scriptOf('security/access.md', 'Grant access'),
      'kubectl --kubeconfig jane.kubeconfig get secrets || true',
      'kubectl create configmap kept',
      backUp,
      'kubectl delete configmap kept',
      restore,
      'kubectl get configmap kept',
      deleteOldStore,
      scriptOf('install/packages.md', 'Remove a single-node cluster'),
      'test ! -e .troupe',
    ];
    const output = await run(t, script.join('\n'), machine);
    t.regex(output, /^--system-reserved +memory=100Mi +kept$/m);
    t.regex(output, /User "jane" cannot list resource "secrets"/);
    t.regex(output, /^kept +0 /m);
  },
);

unless(whyNoKubectl, test.serial)("the CI job's account creates ordinary pods, but no privileged one", async (t) => {
  const create = 'kubectl --kubeconfig ci.kubeconfig run --image app:1 --dry-run=server';
  const script = [
    'troupe up --detach --runtime simulated --api 127.0.0.1:0',
    'export KUBECONFIG=$PWD/.troupe/admin.kubeconfig',
    scriptOf('security/access.md', 'Grant access'),
    `${create} ordinary`,
    `${create} privileged --privileged || true`,
  ];
  const output = await run(t, script.join('\n'));
  t.regex(output, /^pod\/ordinary created/m);
  t.regex(output, /"privileged" is forbidden: violates PodSecurity "baseline/);
});

test.serial('flags override the configuration file', async (t) => {
  const output = await run(t, scriptOf('install/single-node.md', 'Configuration file'));
  t.is(output.match(/^\S+ +(Not)?Ready /gm)?.length, 5);
});

unless(whyNoKubectl ?? whyNoCluster(), test.serial)('the manual installation starts two hosts and nodes', async (t) => {
  let script = scriptOf('install/manual.md');
  for (const port of new Set(script.match(/(?<=:|port |-p )\d{5}/g)))
    script = script.replaceAll(port, String(await freePort()));
  const output = await run(t, script);
  t.regex(output, /^sim-\d +Ready/m);
  t.regex(output, /^host-1 +held[^]*^host-2 +held/m);
});
