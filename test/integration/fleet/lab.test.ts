/**
 * `npm run lab -- 2` as its user sees it: two machines with their own Docker Engines, a machine that fails and
 * recovers, and complete cleanup.
 */
import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, readlinkSync, utimesSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { until } from '../../harness/deadlines.js';
import { aDatabase, aDeployment } from '../../harness/fixtures/a-workload.js';
import { whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { KubectlSession, RunningCommand } from '../../harness/cluster/kubectl-session.js';
import { findSkipReason } from '../../harness/cluster/on-cluster.js';

const program = fileURLToPath(new URL('../../../tools/lab/main.js', import.meta.url));
const why = process.getuid?.() === 0 ? ((await findSkipReason({ runtime: 'docker' })) ?? whyNoCluster()) : 'needs root';
const inLab = why ? test.skip : test.serial;
const skipped = why ? ` (skipped: ${why})` : '';
const startDeadlineMs = 120_000;

/** A lab directory such as a power failure leaves behind. */
const deadLab = '/var/tmp/troupe-lab-dead';

let lab: RunningCommand;
let k: KubectlSession;

const start = (...args: string[]) => new RunningCommand(spawn(process.execPath, [program, ...args]));

/** Other test files add interfaces to the shared namespace, so the lab gets a host network of its own. */
function startInNewNetwork(...args: string[]): RunningCommand {
  const script = 'busybox ip link set lo up && exec "$@"';
  return new RunningCommand(spawn('unshare', ['--net', 'sh', '-c', script, 'sh', process.execPath, program, ...args]));
}

/** Lists the interfaces of the network namespace that the command prefix enters. */
function interfacesIn([command, ...args]: readonly string[]): string[] {
  const table = execFileSync(command!, [...args, 'cat', '/proc/net/dev'], { encoding: 'utf8' });
  return [...table.matchAll(/^ *(\S+):/gm)].map(([, name]) => name!).sort();
}

if (!why) {
  test.before(async () => {
    mkdirSync(path.join(deadLab, 'machine-1'), { recursive: true });
    utimesSync(path.join(deadLab, 'machine-1'), 0, 0);
    lab = startInNewNetwork('2', '--image', TEST_IMAGE);
    const [, kubeconfig] = await lab.prints(/KUBECONFIG=(\S+)/, startDeadlineMs);
    k = new KubectlSession(kubeconfig!, 'default', ['nsenter', '-n', '-t', String(lab.child.pid)]);
  });
  test.after.always(() => lab?.stop());
}

/** The PID of a machine's init process, as the lab last printed it. */
const firstProcessOf = (machine: string): number =>
  Number([...lab.stderr.matchAll(new RegExp(`^ *${machine} .*?(\\d+)\\.?$`, 'gm'))].at(-1)![1]);

const web = aDeployment('web', {
  image: TEST_IMAGE,
  command: ['sh', '-c', 'mkdir /www && hostname > /www/index.html && exec httpd -f -p 8080 -h /www'],
  pod: {
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey: 'kubernetes.io/hostname',
        whenUnsatisfiable: 'DoNotSchedule',
        labelSelector: { matchLabels: { app: 'web' } },
      },
    ],
  },
});

inLab(`two machines have their own addresses, and their pods reach each other${skipped}`, async (t) => {
  await k.ok('wait --for=condition=Ready node --all --timeout=30s');
  const { items: nodes } = await k.get('nodes');
  // biome-ignore lint/suspicious/noExplicitAny: objects as kubectl prints them
  const addresses = nodes.map(({ metadata, status }: any) => [metadata.name, status.addresses[0].address]);
  t.deepEqual(addresses, [
    ['machine-1', '10.250.0.1'],
    ['machine-2', '10.250.0.2'],
  ]);
  await k.apply(web);
  await k.ok('rollout status deployment/web --timeout=60s');
  const { items: pods } = await k.get('pods');
  // biome-ignore lint/suspicious/noExplicitAny: objects as kubectl prints them
  t.deepEqual(pods.map(({ spec }: any) => spec.nodeName).sort(), ['machine-1', 'machine-2']);
  for (const [one, other] of [pods, pods.toReversed()]) {
    // The pod is Ready before its server listens.
    const { stdout } = await until(
      () => k.run(`exec ${one.metadata.name} -- timeout 5 wget -qO- http://${other.status.podIP}:8080/`),
      ({ code }) => code === 0,
    );
    t.is(stdout.trim(), other.metadata.name);
  }
  t.deepEqual(interfacesIn(k.entering), interfacesIn(['unshare', '--net']), 'the lab adds no interface to its host');
});

inLab(`starting a lab removes the leftovers of a dead one${skipped}`, (t) => {
  t.false(existsSync(deadLab));
});

inLab(
  `a node without its engine is NotReady, and recovers with its pods' data after a power cycle${skipped}`,
  async (t) => {
    await k.apply(aDatabase(TEST_IMAGE, { nodeSelector: { 'kubernetes.io/hostname': 'machine-2' } }));
    await k.ok('rollout status sts/db --timeout=60s');
    const pid = firstProcessOf('machine-2');
    const killed = spawnSync('nsenter', ['-a', '-t', String(pid), 'busybox', 'killall', '-9', 'dockerd']);
    t.is(killed.status, 0, String(killed.stderr));
    await k.ok('wait --for=condition=Ready=False node/machine-2 --timeout=30s');
    // Keeps the machine's network namespace alive for a while, as a busy kernel does.
    const straggler = spawn('nsenter', ['-n', '-t', String(pid), 'sleep', '60']);
    t.teardown(() => straggler.kill());
    await until(
      async () => readlinkSync(`/proc/${straggler.pid}/ns/net`),
      (network) => network === readlinkSync(`/proc/${pid}/ns/net`),
    );
    process.kill(pid, 'SIGKILL');
    await lab.prints(/machine-2 is off/);
    lab.child.kill('SIGUSR2');
    await lab.prints(/machine-2 is on again/);
    await k.ok('wait --for=condition=Ready node/machine-2 --timeout=60s');
    t.not(firstProcessOf('machine-2'), pid);
    await until(
      async () => (await k.run('exec db-0 -- cat /data/pg/log')).stdout,
      (log) => log === 'started\nstarted\n',
      60_000,
    );
    await k.ok('delete sts db');
    await k.ok('delete pvc data-db-0 --timeout=30s');
    await until(
      () => k.ok('get pv -o name'),
      (left) => left === '',
    );
  },
);

inLab(`a lab is cleaned up completely after its process is killed${skipped}`, async (t) => {
  const folder = path.resolve(k.kubeconfig, '../../..');
  t.true(existsSync(folder));
  const uids = (await k.get('pods')).items.map(({ metadata }: { metadata: { uid: string } }) => metadata.uid);
  await lab.stop('SIGKILL');
  await until(
    async () => existsSync(folder),
    (exists) => !exists,
  );
  t.deepEqual(processesOf(folder), []);
  const cgroups = spawnSync('find', ['/sys/fs/cgroup', '-type', 'd', '-name', 'pod*'], { encoding: 'utf8' }).stdout;
  t.false(
    uids.some((uid: string) => cgroups.includes(uid)),
    cgroups,
  );
});

/** The command lines that mention the directory. */
function processesOf(folder: string): string[] {
  const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return pids.map(commandOf).filter((command) => command.includes(folder));
}

function commandOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
  } catch {
    return ''; // The process has exited in the meantime.
  }
}

for (const count of ['0', '99', 'two', '1.5'])
  test(`a lab of ${count} machines is rejected in one line that states the valid range`, async (t) => {
    const { code, stderr } = await start(count).ended;
    t.is(code, 1);
    t.regex(stderr, /^error: .*whole number from 1 to 20\.\n$/);
  });
