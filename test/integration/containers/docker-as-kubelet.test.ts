/** Kubelet behaviour that pods can observe, on a real Docker Engine. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';

const check = await onCluster({ runtime: 'docker' });

const sh = (script: string) => ({ image: TEST_IMAGE, command: ['sh', '-c', script] });
const idle = sh('trap "exit 0" TERM; sleep 100000 & wait');

// biome-ignore lint/suspicious/noExplicitAny: a status that a test looks into
const firstOf = async (k: KubectlSession, pod: string): Promise<any> =>
  (await k.get(`pod ${pod}`)).status.containerStatuses?.[0];

const sumOf = (numbers: readonly number[]): number => numbers.reduce((sum, one) => sum + one, 0);

const isUnified = existsSync('/sys/fs/cgroup/cgroup.controllers');

/**
 * Reads a file of the pod's cgroup, or returns undefined if it does not exist yet. cgroup v1 has a directory per
 * controller.
 */
function cgroupOf(uid: string, controller: string, file: string): string | undefined {
  const root = isUnified ? '/sys/fs/cgroup' : `/sys/fs/cgroup/${controller}`;
  const [path] = globSync(`${root}/**/*pod{${uid},${uid.replaceAll('-', '_')}}{,.slice}/${file}`);
  return path === undefined ? undefined : readFileSync(path, 'utf8');
}

/** The CPU time of the pod's containers in seconds, as accounted by the kernel. */
const processorSecondsOf = (uid: string): number =>
  isUnified
    ? Number(/^usage_usec (\d+)/.exec(cgroupOf(uid, '', 'cpu.stat')!)![1]) / 1e6
    : Number(cgroupOf(uid, 'cpuacct', 'cpuacct.usage')) / 1e9;

const waitingFor = (k: KubectlSession, pod: string, reason: string) =>
  until(
    () => firstOf(k, pod),
    (status) => status?.state.waiting?.reason === reason,
  );

check('a pod may have an environment of more than a megabyte', async (t, { k }) => {
  const env = Array.from({ length: 12 }, (_, i) => ({ name: `BIG_${i}`, value: 'x'.repeat(100_000) }));
  const pod = aPod('big', { container: { ...sh('env | wc -c'), env }, pod: { restartPolicy: 'Never' } });
  await k.ok('create -f -', { input: JSON.stringify(pod) }); // An apply would need an equally large annotation.
  await until(
    () => k.get('pod big'),
    ({ status }) => status.phase === 'Succeeded',
  );
  t.true(Number(await k.ok('logs big')) > 1_200_000);
});

check('a memory limit that Docker does not support is rejected with the fix', async (t, { k }) => {
  await k.apply(aPod('tiny', { container: { ...idle, resources: { limits: { memory: '4Mi' } } } }));
  const { state } = await waitingFor(k, 'tiny', 'CreateContainerError');
  t.regex(state.waiting.message, /below Docker's minimum of 6Mi: increase resources\.limits\.memory$/);
});

check("a hostNetwork pod gets the host's /etc/hosts plus its hostAliases", async (t, { k }) => {
  const hostAliases = [{ ip: '192.0.2.7', hostnames: ['db.internal'] }];
  const pod = { restartPolicy: 'Never', hostNetwork: true, hostAliases };
  await k.apply(aPod('names', { container: sh('cat /etc/hosts'), pod }));
  await until(
    () => k.get('pod names'),
    ({ status }) => status.phase === 'Succeeded',
  );
  const said = await k.ok('logs names');
  t.regex(said, /^# Kubernetes-managed hosts file \(host network\)\.\n/);
  t.regex(said, /\n192\.0\.2\.7\tdb\.internal\n$/);
});

check('a subPathExpr with an empty variable is an error, and does not mount the whole volume', async (t, { k }) => {
  const container = {
    ...idle,
    env: [{ name: 'TENANT', value: '' }],
    volumeMounts: [{ name: 'shared', mountPath: '/data', subPathExpr: '$(TENANT)' }],
  };
  await k.apply(aPod('tenant', { container, pod: { volumes: [{ name: 'shared', emptyDir: {} }] } }));
  const { state } = await waitingFor(k, 'tenant', 'CreateContainerConfigError');
  t.is(state.waiting.message, 'missing value for TENANT');
});

check('a missing liveness command does not kill the container, and is reported', async (t, { k }) => {
  const livenessProbe = {
    exec: { command: ['/no/such/program'] },
    periodSeconds: 1,
    timeoutSeconds: 20,
    failureThreshold: 1,
  };
  await k.apply(aPod('typo', { container: { ...idle, livenessProbe } }));
  const told = await until(
    () => k.ok('describe pod typo'),
    (text) => /Unhealthy .*\(x([3-9]|\d\d+) over/.test(text),
    60_000,
  );
  t.regex(told, /Liveness probe errored and resulted in unknown state: OCI runtime exec failed.*no such file/);
  t.is((await firstOf(k, 'typo')).restartCount, 0);
});

check('a container whose child process is OOM-killed terminates as a whole and restarts', async (t, { k }) => {
  const script = 'sleep 2; dd if=/dev/zero of=/dev/null bs=60M count=1; exec sleep 1000';
  await k.apply(aPod('eater', { container: { ...sh(script), resources: { limits: { memory: '20Mi' } } } }));
  const { lastState } = await until(
    () => firstOf(k, 'eater'),
    (status) => status?.restartCount > 0,
    60_000,
  );
  t.like(lastState.terminated, { reason: 'OOMKilled', exitCode: 137 });
});

check("the pod's cgroup has its requests and the combined limits of its containers", async (t, { k }) => {
  const resources = { requests: { cpu: '500m' }, limits: { cpu: '1', memory: '32Mi' } };
  const containers = ['a', 'b'].map((name) => ({ name, ...idle, resources }));
  await k.apply(aPod('pair', { pod: { containers } }));
  const { uid } = (await k.get('pod pair')).metadata;
  const files = isUnified ? ['cpu.weight', 'memory.max'] : ['cpu.shares', 'memory.limit_in_bytes'];
  const said = () => ['cpu', 'memory'].map((controller, i) => Number(cgroupOf(uid, controller, files[i]!) ?? 0));
  const expected = [isUnified ? 100 : 1_024, 64 * 1024 ** 2];
  t.deepEqual(
    await until(
      async () => said(),
      (seen) => seen.join() === expected.join(),
    ),
    expected,
  );
});

check('a pod that requests half a core gets its share next to a busy pod without requests', async (t, { k }) => {
  // Pins every pod to the first allowed core, however many the machine has.
  const core = "$(awk '/Cpus_allowed_list/ { print int($2) }' /proc/self/status)";
  const busy = sh(`exec taskset -c ${core} sh -c 'while :; do :; done'`);
  const asking = { ...busy, resources: { requests: { cpu: '500m' } } };
  // One competitor is BestEffort, the other is Burstable.
  const other = { ...busy, resources: { requests: { memory: '8Mi' } } };
  // The pod with the CPU request starts last. Otherwise it would starve the others' startup on a busy machine.
  for (const [name, container] of Object.entries({ greedy: busy, other, asks: asking })) {
    await k.apply(aPod(name, { container }));
    await k.ok(`wait --for=condition=Ready pod/${name} --timeout=60s`);
  }
  const { items } = await k.get('pods asks greedy other');
  const used = (): number[] =>
    items.map(({ metadata }: { metadata: { uid: string } }) => processorSecondsOf(metadata.uid));
  // Without CPU weights the core is always shared equally. The weights may be applied only during the first second.
  let share = 0;
  for (let look = 0; look < 3 && share < 0.8; look++) {
    const before = used();
    const since = async () => used().map((seconds, i) => seconds - before[i]!);
    const [asks, ...others] = await until(since, (all) => sumOf(all) > 1, 120_000);
    share = asks! / (asks! + sumOf(others));
  }
  t.true(share > 0.8, `its share of the CPU time was ${share}`);
});

check('a container that fails its liveness probe is unready before its grace period ends', async (t, { k }) => {
  const script = "touch /tmp/ok; trap '' TERM; while :; do sleep 1; done";
  const probe = { exec: { command: ['test', '-f', '/tmp/ok'] }, periodSeconds: 1, timeoutSeconds: 20 };
  const livenessProbe = { ...probe, failureThreshold: 1, initialDelaySeconds: 2 };
  const container = { ...sh(script), livenessProbe, readinessProbe: { ...probe, failureThreshold: 3 } };
  await k.apply(aPod('hung', { container, pod: { terminationGracePeriodSeconds: 30 } }));
  await k.ok('wait --for=condition=Ready pod/hung --timeout=60s');
  await k.ok('exec hung -- rm /tmp/ok');
  const unready = await until(
    () => firstOf(k, 'hung'),
    ({ ready }) => !ready,
    25_000,
  );
  t.like(unready, { restartCount: 0 });
  t.truthy(unready.state.running);
});

check('a missing volume that no container mounts does not block the pod', async (t, { k }) => {
  await k.apply(aPod('free', { container: idle, pod: { volumes: [{ name: 'v', configMap: { name: 'missing' } }] } }));
  t.regex(await k.ok('wait --for=condition=Ready pod/free --timeout=60s'), /condition met/);
});
