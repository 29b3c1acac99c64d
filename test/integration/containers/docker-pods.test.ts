/** The lifecycle of healthy and failing pods on a real Docker Engine, as kubectl and Docker report it. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import Docker from 'dockerode';
import { until } from '../../harness/deadlines.js';
import { aConfigMap, aDeployment, aPod } from '../../harness/fixtures/a-workload.js';
import { TEST_IMAGE } from '../../harness/cluster/images.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';

const check = await onCluster({ runtime: 'docker' });
const docker = new Docker();

const sh = (script: string) => ({ image: TEST_IMAGE, command: ['sh', '-c', script] });
const idle = sh('trap "exit 0" TERM; sleep 100000 & wait');

// biome-ignore lint/suspicious/noExplicitAny: a status that a test looks into
type Status = any;

const statusOf = async (k: KubectlSession, pod: string): Promise<Status> => (await k.get(`pod ${pod}`)).status;
const firstOf = async (k: KubectlSession, pod: string): Promise<Status> =>
  (await statusOf(k, pod)).containerStatuses?.[0];

/** Describes the pod once the output contains all the given words. Events may arrive after the status. */
const described = (k: KubectlSession, pod: string, ...told: readonly string[]): Promise<string> =>
  until(
    () => k.ok(`describe pod ${pod}`),
    (text) => told.every((word) => text.includes(word)),
  );

async function running(k: KubectlSession, ...objects: object[]): Promise<void> {
  await k.apply(...objects);
  await k.ok('wait --for=condition=Ready pod --all --timeout=60s');
}

check('after docker kill a container is restarted, and restartCount and lastState record it', async (t, { k }) => {
  await running(k, aPod('p', idle));
  const before = await firstOf(k, 'p');
  const id = before.containerID.replace('docker://', '');
  t.is((await docker.getContainer(id).inspect()).State.Running, true);
  await docker.getContainer(id).kill();
  const after = await until(
    () => firstOf(k, 'p'),
    (status) => status.restartCount === 1 && status.state.running,
  );
  t.not(after.containerID, before.containerID);
  const { terminated } = after.lastState;
  t.deepEqual([terminated.exitCode, terminated.reason, terminated.containerID], [137, 'Error', before.containerID]);
  t.regex(terminated.startedAt, /^\d{4}-.*Z$/);
  t.true(terminated.finishedAt >= terminated.startedAt);
  t.true(after.ready);
  t.regex(await k.ok('get pod p'), /p +1\/1 +Running +1 \(\d+s ago\)/);
});

check('a crash loop backs off: Error, restarts, CrashLoopBackOff with the time to the next start', async (t, { k }) => {
  await k.apply(aPod('p', sh('echo bye; exit 3')));
  const waiting = await until(
    () => firstOf(k, 'p'),
    (status) => status?.state.waiting?.reason === 'CrashLoopBackOff' && status.restartCount >= 1,
    60_000,
  );
  t.regex(
    waiting.state.waiting.message,
    /^back-off \d+s restarting failed container=main pod=p_test-\d+\([0-9a-f-]{36}\)$/,
  );
  t.deepEqual(
    [waiting.lastState.terminated.exitCode, waiting.lastState.terminated.reason, waiting.ready],
    [3, 'Error', false],
  );
  t.regex(await k.ok('get pod p'), /p +0\/1 +CrashLoopBackOff +[12] /);
  t.regex(
    await described(k, 'p', 'BackOff'),
    /Warning +BackOff +.*Back-off restarting failed container main in pod p_/,
  );
});

check('a missing image: ErrImagePull, then ImagePullBackOff; a corrected image starts', async (t, { k }) => {
  await k.apply(aPod('p', { ...idle, image: '127.0.0.1:1/nothing/here:1' }));
  const first = await until(
    () => firstOf(k, 'p'),
    (status) => /ErrImagePull|ImagePullBackOff/.test(status?.state.waiting?.reason),
  );
  t.is(first.restartCount, 0);
  const later = await until(
    () => firstOf(k, 'p'),
    (status) => status.state.waiting?.reason === 'ImagePullBackOff',
  );
  t.regex(later.state.waiting.message, /Back-off pulling image "127\.0\.0\.1:1\/nothing\/here:1"/);
  const text = await described(k, 'p', 'ErrImagePull', 'Back-off');
  t.regex(text, /Warning +Failed +.*Failed to pull image "127\.0\.0\.1:1\/nothing\/here:1": /);
  t.regex(text, /Warning +Failed +.*Error: ErrImagePull/);
  t.regex(text, /Normal +BackOff +.*Back-off pulling image/);
  await k.ok(`set image pod/p main=${TEST_IMAGE}`);
  await k.ok('wait --for=condition=Ready pod/p --timeout=60s');
});

check('imagePullPolicy Never and a missing image: ErrImageNeverPull', async (t, { k }) => {
  await k.apply(aPod('p', { ...idle, image: 'troupe/never:0', container: { imagePullPolicy: 'Never' } }));
  const status = await until(
    () => firstOf(k, 'p'),
    (status) => status?.state.waiting?.reason === 'ErrImageNeverPull',
  );
  t.is(status.state.waiting.message, 'Container image "troupe/never:0" is not present with pull policy of Never');
});

check(
  'a failing readiness probe stalls a rollout, old pods stay available, and describe shows the cause',
  async (t, { k }) => {
    const exec = { command: ['cat', '/tmp/ready'] };
    const readinessProbe = { exec, periodSeconds: 1, timeoutSeconds: 20, failureThreshold: 1 };
    const deployment = (script: string, progressDeadlineSeconds: number) =>
      aDeployment('web', {
        replicas: 2,
        ...sh(script),
        container: { readinessProbe },
        spec: { progressDeadlineSeconds },
      });
    await k.apply(deployment('touch /tmp/ready; exec sleep 100', 60));
    await k.ok('rollout status deploy/web --timeout=60s');
    await k.apply(deployment('exec sleep 100', 10));
    t.is(
      await k.fails('rollout status deploy/web --timeout=60s'),
      'error: deployment "web" exceeded its progress deadline\n',
    );
    const { status } = await k.get('deploy web');
    t.deepEqual([status.availableReplicas, status.updatedReplicas, status.replicas], [2, 1, 3]);
    t.regex(await k.ok('describe deploy web'), /Progressing +False +ProgressDeadlineExceeded/);
    const pods = (await k.get('pods')).items;
    const bad = pods.find((pod: { status: Status }) => !pod.status.containerStatuses[0].ready);
    t.regex(
      await described(k, bad.metadata.name, 'Unhealthy'),
      /Warning +Unhealthy +.*Readiness probe failed: cat: can't open '\/tmp\/ready': No such file or directory/,
    );
    t.regex(await k.ok(`get pod ${bad.metadata.name}`), /0\/1 +Running +0/);
    const condition = bad.status.conditions.find(({ type }: { type: string }) => type === 'Ready');
    t.deepEqual(
      [condition.status, condition.reason, condition.message],
      ['False', 'ContainersNotReady', 'containers with unready status: [main]'],
    );
    await k.ok('rollout undo deploy/web');
    await k.ok('rollout status deploy/web --timeout=60s');
  },
);

check(
  'a failing liveness probe restarts a container, a startup probe delays it, and HTTP and TCP probes work',
  async (t, { k }) => {
    const serve = sh('mkdir /www; echo ok > /www/ok; exec httpd -f -p 8080 -h /www');
    // Containers without CPU requests get little time on a busy machine, and response time is not under test.
    const http = { httpGet: { path: '/ok', port: 8080 }, periodSeconds: 1, timeoutSeconds: 20 };
    const patient = { tcpSocket: { port: 8080 }, periodSeconds: 1, failureThreshold: 60 };
    const livenessProbe = {
      exec: { command: ['cat', '/tmp/alive'] },
      periodSeconds: 1,
      timeoutSeconds: 20,
      failureThreshold: 1,
      initialDelaySeconds: 1,
    };
    await k.apply(
      aPod('web', { ...serve, container: { startupProbe: patient, readinessProbe: http, livenessProbe: http } }),
      aPod('sick', { ...idle, container: { livenessProbe } }),
      aPod('absent', { ...idle, container: { readinessProbe: http, startupProbe: patient } }),
    );
    await k.ok('wait --for=condition=Ready pod/web --timeout=60s');
    await until(
      () => firstOf(k, 'sick'),
      (status) => status.restartCount >= 1,
    );
    const told = await described(k, 'sick', 'Killing', 'Unhealthy');
    t.regex(told, /Warning +Unhealthy +.*Liveness probe failed: cat: can't open '\/tmp\/alive'/);
    t.regex(told, /Normal +Killing +.*Container main failed liveness probe, will be restarted/);
    const absent = await firstOf(k, 'absent');
    t.deepEqual([absent.started, absent.ready, absent.restartCount], [false, false, 0]);
    t.is((await firstOf(k, 'web')).restartCount, 0, await k.ok('describe pod web'));
  },
);

check('env supports literals, expansion, ConfigMaps, Secrets and the downward API', async (t, { k, namespace }) => {
  const env = [
    { name: 'A', value: 'one' },
    { name: 'B', value: '$(A)-two $$(A)' },
    { name: 'COLOR', valueFrom: { configMapKeyRef: { name: 'colors', key: 'color' } } },
    { name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'secret', key: 'password' } } },
    { name: 'MAYBE', valueFrom: { configMapKeyRef: { name: 'colors', key: 'none', optional: true } } },
    { name: 'NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
    { name: 'SPACE', valueFrom: { fieldRef: { fieldPath: 'metadata.namespace' } } },
    { name: 'IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } },
    { name: 'CPU', valueFrom: { resourceFieldRef: { resource: 'limits.cpu', divisor: '1m' } } },
  ];
  const resources = { limits: { cpu: '250m', memory: '64Mi' } };
  await k.ok('create secret generic secret --from-literal=password=open');
  await running(
    k,
    aConfigMap('colors', { color: 'red', SHAPE: 'round' }),
    aPod('p', {
      ...idle,
      container: { env, resources, envFrom: [{ configMapRef: { name: 'colors' }, prefix: 'X_' }] },
    }),
  );
  const seen = Object.fromEntries(
    (await k.ok('exec p -- env'))
      .trim()
      .split('\n')
      .map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
  );
  const { podIP } = await statusOf(k, 'p');
  t.like(seen, {
    A: 'one',
    B: 'one-two $(A)',
    COLOR: 'red',
    PASSWORD: 'open',
    NAME: 'p',
    SPACE: namespace,
    IP: podIP,
    CPU: '250',
    X_SHAPE: 'round',
    HOSTNAME: 'p',
  });
  t.false('MAYBE' in seen);
  t.is(seen['KUBERNETES_SERVICE_PORT'], '443');
  const id = (await firstOf(k, 'p')).containerID.replace('docker://', '');
  const { HostConfig } = await docker.getContainer(id).inspect();
  t.is(HostConfig.Memory, 64 * 1024 * 1024);
});

const memoryLimit = 'cat /sys/fs/cgroup/memory.max 2>/dev/null || cat /sys/fs/cgroup/memory/memory.limit_in_bytes';

check('a pod-level resize applies immediately to containers without a limit', async (t, { k }) => {
  const whole = (memory: string) => ({ limits: { memory }, requests: { memory } });
  await running(k, aPod('p', { ...idle, pod: { resources: whole('64Mi') } }));
  await k.ok(`patch pod p --subresource resize -p ${JSON.stringify({ spec: { resources: whole('96Mi') } })}`);
  await until(
    () => k.ok(['exec', 'p', '--', 'sh', '-c', memoryLimit]),
    (limit) => limit === `${96 * 1024 ** 2}\n`,
  );
  const status = await until(
    () => statusOf(k, 'p'),
    ({ resources }) => resources?.limits?.memory === '96Mi',
  );
  t.like(status, { resources: whole('96Mi'), containerStatuses: [{ restartCount: 0 }] });
});

check('a higher memory limit is applied to the running container, and one below its usage is not', async (t, { k }) => {
  const resources = { limits: { memory: '64Mi' } };
  await running(k, aPod('p', { ...idle, container: { resources } }));
  const inside = () => k.ok(['exec', 'p', '--', 'sh', '-c', memoryLimit]);
  t.is(await inside(), `${64 * 1024 ** 2}\n`);
  const resize = (memory: string) => {
    const containers = [{ name: 'main', resources: { limits: { memory }, requests: { memory } } }];
    return k.ok(`patch pod p --subresource resize -p ${JSON.stringify({ spec: { containers } })}`);
  };
  await resize('96Mi');
  const status = await until(
    () => firstOf(k, 'p'),
    ({ resources }) => resources.limits.memory === '96Mi',
  );
  t.is(await inside(), `${96 * 1024 ** 2}\n`);
  t.is(status.restartCount, 0);
  await k.ok('exec p -- dd if=/dev/zero of=/dev/shm/used bs=1M count=40');
  await resize('32Mi');
  const { conditions } = await until(
    () => statusOf(k, 'p'),
    ({ conditions }) => conditions.some(({ reason }: Status) => reason === 'Error'),
  );
  t.regex(conditions.find(({ type }: Status) => type === 'PodResizeInProgress').message, /below current usage/);
  t.like(await firstOf(k, 'p'), { restartCount: 0, resources: { limits: { memory: '96Mi' } } });
});

check('a container reports a missing ConfigMap, and starts once it is created', async (t, { k }) => {
  await k.apply(aPod('p', { ...idle, container: { envFrom: [{ configMapRef: { name: 'late' } }] } }));
  const status = await until(
    () => firstOf(k, 'p'),
    (status) => status?.state.waiting?.reason === 'CreateContainerConfigError',
  );
  t.is(status.state.waiting.message, 'configmap "late" not found');
  await k.apply(aConfigMap('late', { LATE: 'yes' }));
  await k.ok('wait --for=condition=Ready pod/p --timeout=60s');
  t.regex(await k.ok('exec p -- env'), /^LATE=yes$/m);
});

check(
  'ConfigMap, Secret, emptyDir, hostPath and projected volumes work, with updates, subPath and read-only mounts',
  async (t, { k, troupe }) => {
    const host = path.join(troupe.dataDirectory, 'host');
    mkdirSync(host);
    writeFileSync(path.join(host, 'from-host'), 'hello\n');
    const volumes = [
      { name: 'map', configMap: { name: 'files', defaultMode: 0o440 } },
      { name: 'secret', secret: { secretName: 'secret', items: [{ key: 'password', path: 'deep/pw' }] } },
      { name: 'scratch', emptyDir: {} },
      { name: 'memory', emptyDir: { medium: 'Memory', sizeLimit: '1Mi' } },
      { name: 'host', hostPath: { path: host, type: 'Directory' } },
      {
        name: 'all',
        projected: {
          sources: [
            { configMap: { name: 'files' } },
            { downwardAPI: { items: [{ path: 'labels', fieldRef: { fieldPath: 'metadata.labels' } }] } },
          ],
        },
      },
    ];
    const mounts = [
      { name: 'map', mountPath: '/map' },
      { name: 'secret', mountPath: '/secret', readOnly: true },
      { name: 'scratch', mountPath: '/scratch' },
      { name: 'memory', mountPath: '/memory' },
      { name: 'host', mountPath: '/host' },
      { name: 'all', mountPath: '/all' },
      { name: 'map', mountPath: '/etc/one.conf', subPath: 'one.conf' },
    ];
    const containers = [
      { name: 'a', ...idle, volumeMounts: mounts },
      { name: 'b', ...idle, volumeMounts: [{ name: 'scratch', mountPath: '/scratch' }] },
    ];
    await k.ok('create secret generic secret --from-literal=password=open');
    await running(k, aConfigMap('files', { 'one.conf': 'first' }), aPod('p', { pod: { containers, volumes } }));
    const inside = (script: string, container = 'a') => k.ok(['exec', 'p', '-c', container, '--', 'sh', '-c', script]);
    t.is(
      await inside('cat /map/one.conf /etc/one.conf /secret/deep/pw /host/from-host /all/labels'),
      'firstfirstopenhello\napp="p"',
    );
    t.is(await inside('stat -L -c %a /map/one.conf'), '440\n');
    await inside('echo shared > /scratch/file; echo back > /host/to-host');
    t.is(await inside('cat /scratch/file', 'b'), 'shared\n');
    t.is(readFileSync(path.join(host, 'to-host'), 'utf8'), 'back\n');
    t.regex(await inside('mount'), /^tmpfs on \/memory type tmpfs .*size=1024k/m);
    for (const content of ['/secret', '/map', '/all', '/var/run/secrets/kubernetes.io/serviceaccount'])
      t.regex(await k.fails(['exec', 'p', '-c', 'a', '--', 'touch', `${content}/new`]), /Read-only file system/);
    t.regex(await inside('ls /var/run/secrets/kubernetes.io/serviceaccount'), /^ca.crt\nnamespace\ntoken\n$/);
    await k.apply(aConfigMap('files', { 'one.conf': 'second' }));
    await until(
      () => inside('cat /map/one.conf'),
      (said) => said === 'second',
      90_000,
    );
    t.is(await inside('cat /etc/one.conf'), 'first');
  },
);

check('init containers run in order, a sidecar starts before the main container and outlives it', async (t, { k }) => {
  const log = (line: string) => `echo ${line} >> /log/all`;
  const mount = { volumeMounts: [{ name: 'log', mountPath: '/log' }] };
  const patience = { periodSeconds: 1, timeoutSeconds: 20, failureThreshold: 60 };
  const initContainers = [
    { name: 'first', ...sh(`sleep 0.5; ${log('first')}`), ...mount },
    {
      name: 'side',
      ...sh(`${log('side')}; trap "${log('side-end')}; exit 0" TERM; while :; do sleep 0.1; done`),
      restartPolicy: 'Always',
      // Without this probe the next container could start before the sidecar has written its line.
      startupProbe: { exec: { command: ['grep', 'side', '/log/all'] }, ...patience },
      ...mount,
    },
    { name: 'second', ...sh(log('second')), ...mount },
  ];
  const main = { name: 'main', ...sh(`${log('main')}; cat /log/all; sleep 1; ${log('main-end')}`), ...mount };
  await k.apply(
    aPod('p', {
      pod: {
        initContainers,
        containers: [main],
        volumes: [{ name: 'log', emptyDir: {} }],
        restartPolicy: 'Never',
        terminationGracePeriodSeconds: 5,
      },
    }),
  );
  await k.ok('wait --for=jsonpath={.status.phase}=Succeeded pod/p --timeout=60s');
  t.is(await k.ok('logs p -c main'), 'first\nside\nsecond\nmain\n');
  const status = await statusOf(k, 'p');
  const reasons = status.initContainerStatuses.map(({ name, state }: Status) => [name, state.terminated?.reason]);
  t.deepEqual(
    reasons.filter(([name]: string[]) => name !== 'side'),
    [
      ['first', 'Completed'],
      ['second', 'Completed'],
    ],
  );
  t.regex(await k.ok('get pod p'), /p +[01]\/2 +Completed/);
});

check(
  'a failing init container: Init:Error, then Init:CrashLoopBackOff, and the main container is never started',
  async (t, { k }) => {
    await k.apply(aPod('p', { ...idle, pod: { initContainers: [{ name: 'setup', ...sh('exit 9') }] } }));
    await until(
      () => k.ok('get pod p'),
      (said) => /p +0\/1 +Init:CrashLoopBackOff +[1-9]/.test(said),
      60_000,
    );
    const status = await statusOf(k, 'p');
    t.is(status.initContainerStatuses[0].lastState.terminated.exitCode, 9);
    t.is(status.containerStatuses[0].state.waiting.reason, 'PodInitializing');
    t.is(status.phase, 'Pending');
  },
);

check('restartPolicy Never results in Succeeded or Failed, and OnFailure retries until success', async (t, { k }) => {
  const scratch = { volumes: [{ name: 'v', emptyDir: {} }] };
  const mount = { volumeMounts: [{ name: 'v', mountPath: '/v' }] };
  await k.apply(
    aPod('good', { ...sh('exit 0'), pod: { restartPolicy: 'Never' } }),
    aPod('bad', { ...sh('echo why > /dev/termination-log; exit 4'), pod: { restartPolicy: 'Never' } }),
    aPod('retry', {
      ...sh('[ -e /v/second ] || { touch /v/second; exit 1; }'),
      container: mount,
      pod: { ...scratch, restartPolicy: 'OnFailure' },
    }),
  );
  await k.ok('wait --for=jsonpath={.status.phase}=Succeeded pod/good pod/retry --timeout=60s');
  await k.ok('wait --for=jsonpath={.status.phase}=Failed pod/bad --timeout=60s');
  const bad = await firstOf(k, 'bad');
  t.deepEqual(
    [bad.state.terminated.exitCode, bad.state.terminated.reason, bad.state.terminated.message],
    [4, 'Error', 'why\n'],
  );
  t.is((await firstOf(k, 'retry')).restartCount, 1);
  t.regex(await k.ok('get pods'), /bad +0\/1 +Error +0 .*\ngood +0\/1 +Completed +0 .*\nretry +0\/1 +Completed +1 /);
});

check('a container that exceeds its memory limit is OOMKilled', async (t, { k }) => {
  // The container sleeps first, because an OOM event is lost if containerd is not yet listening for it.
  const container = { resources: { limits: { memory: '16Mi' } } };
  await k.apply(
    aPod('p', { ...sh('sleep 3; x=a; while :; do x=$x$x; done'), container, pod: { restartPolicy: 'Never' } }),
  );
  await k.ok('wait --for=jsonpath={.status.phase}=Failed pod/p --timeout=60s');
  const { terminated } = (await firstOf(k, 'p')).state;
  t.deepEqual([terminated.exitCode, terminated.reason], [137, 'OOMKilled']);
});

check('a hostPort is reachable on the host, and a second pod with the same port stays Pending', async (t, { k }) => {
  const port = 20_000 + (process.pid % 10_000);
  const serve = sh('mkdir /www; hostname > /www/name; exec httpd -f -p 8080 -h /www');
  const container = { ports: [{ containerPort: 8080, hostPort: port }] };
  await running(k, aPod('one', { ...serve, container }));
  const said = await until(
    () => fetch(`http://127.0.0.1:${port}/name`).then((answer) => answer.text(), String),
    (text) => text === 'one\n',
    15_000,
  );
  t.is(said, 'one\n');
  const { podIP } = await statusOf(k, 'one');
  t.is(await (await fetch(`http://${podIP}:8080/name`)).text(), 'one\n');
  await k.apply(aPod('two', { ...serve, container }));
  await until(
    () => k.ok('describe pod two'),
    (text) => /0\/1 nodes are available: 1 node\(s\) didn't have free ports for the requested pod ports\./.test(text),
  );
  await k.ok('delete pod one');
  await k.ok('wait --for=condition=Ready pod/two --timeout=60s');
});

check('pods share a network, each with an address, its own /etc/hosts and host name', async (t, { k }) => {
  const serve = sh('mkdir /www; hostname > /www/name; exec httpd -f -p 8080 -h /www');
  await running(
    k,
    aPod('server', serve),
    aPod('client', { ...idle, pod: { hostAliases: [{ ip: '192.0.2.7', hostnames: ['alias'] }], hostname: 'renamed' } }),
  );
  const { podIP } = await statusOf(k, 'server');
  // The container is running before its server listens.
  await until(
    () => k.run(`exec client -- wget -qO- http://${podIP}:8080/name`),
    ({ stdout }) => stdout === 'server\n',
  );
  const hosts = await k.ok('exec client -- cat /etc/hosts');
  t.regex(hosts, /^# Kubernetes-managed hosts file\.\n/);
  t.regex(hosts, /^192\.0\.2\.7\talias$/m);
  t.regex(hosts, new RegExp(`^${(await statusOf(k, 'client')).podIP}\trenamed$`, 'm'));
  t.is(await k.ok('exec client -- hostname'), 'renamed\n');
});

check('deletion sends TERM, waits the grace period, kills, and shows Terminating meanwhile', async (t, { k }) => {
  const polite = sh('trap "echo going; sleep 0.5; exit 0" TERM; echo up; while :; do sleep 0.1; done');
  await running(
    k,
    aPod('polite', { ...polite, pod: { terminationGracePeriodSeconds: 20 } }),
    aPod('deaf', { ...sh('trap "" TERM; while :; do sleep 0.1; done'), pod: { terminationGracePeriodSeconds: 6 } }),
  );
  const follow = k.start('logs -f polite');
  await follow.prints(/^up$/m);
  const startedAt = Date.now();
  await k.ok('delete pod polite deaf --wait=false');
  t.regex(await k.ok('get pods'), /deaf +1\/1 +Terminating/);
  await k.ok('wait --for=delete pod/polite --timeout=15s');
  t.regex((await follow.ended).stdout, /^going$/m);
  await k.ok('wait --for=delete pod/deaf --timeout=30s');
  t.true(Date.now() - startedAt >= 6_000);
});

check(
  'securityContext sets user, group, read-only root and no_new_privs, and runAsNonRoot rejects root',
  async (t, { k }) => {
    const securityContext = {
      runAsUser: 1234,
      runAsGroup: 99,
      readOnlyRootFilesystem: true,
      allowPrivilegeEscalation: false,
    };
    await k.apply(
      aPod('p', { ...idle, container: { securityContext } }),
      aPod('root', { ...idle, container: { securityContext: { runAsNonRoot: true } } }),
    );
    await k.ok('wait --for=condition=Ready pod/p --timeout=60s');
    t.regex(await k.ok('exec p -- id'), /^uid=1234 gid=99/);
    t.regex((await k.run('exec p -- touch /x')).stderr, /Read-only file system/);
    t.regex(await k.ok('exec p -- cat /proc/self/status'), /^NoNewPrivs:\t1$/m);
    const status = await until(
      () => firstOf(k, 'root'),
      (status) => status?.state.waiting?.reason === 'CreateContainerConfigError',
    );
    t.regex(status.state.waiting.message, /container has runAsNonRoot and image will run as root/);
  },
);

check('pod-level limits apply to containers without their own limits', async (t, { k }) => {
  const resources = { requests: { memory: '16Mi', cpu: '100m' }, limits: { memory: '32Mi', cpu: '500m' } };
  await running(k, aPod('p', { ...idle, pod: { resources } }));
  const id = (await firstOf(k, 'p')).containerID.replace('docker://', '');
  const { Memory: memory, CpuQuota: quota } = (await docker.getContainer(id).inspect()).HostConfig;
  t.deepEqual([memory, quota], [32 * 1_048_576, 50_000]);
});

check("a pod's token has the API permissions of its service account", async (t, { k, namespace, troupe }) => {
  await running(k, aPod('p', idle));
  const token = await k.ok('exec p -- cat /var/run/secrets/kubernetes.io/serviceaccount/token');
  const headers = { authorization: `Bearer ${token}` };
  const ask = () =>
    rawApi(troupe.kubeconfig)('GET', `/api/v1/namespaces/${namespace}/pods/p`, undefined, { anonymous: true, headers });
  t.is((await ask()).status, 403);
  await k.ok(`create rolebinding reader --clusterrole=view --serviceaccount=${namespace}:default`);
  const answer = await ask();
  t.deepEqual([answer.status, answer.body.metadata?.name], [200, 'p'], JSON.stringify(answer.body));
});

check("the host's root can be mounted, and a pod that requests disk space is scheduled", async (t, { k }) => {
  const resources = { requests: { 'ephemeral-storage': '5Mi' }, limits: { 'ephemeral-storage': '50Mi' } };
  const container = { resources, volumeMounts: [{ name: 'machine', mountPath: '/host', readOnly: true }] };
  const pod = { volumes: [{ name: 'machine', hostPath: { path: '/' } }] };
  await running(k, aPod('p', { ...idle, container, pod }));
  t.is(await k.ok('exec p -- cat /host/etc/hostname'), readFileSync('/etc/hostname', 'utf8'));
});

check('a debug container sees the processes of its target container', async (t, { k }) => {
  await running(k, aPod('p', idle));
  const image = (await k.get('pod p')).spec.containers[0].image;
  await k.ok(`debug p --image=${image} --target=main --container=eye -- ps`);
  const seen = await until(
    () => k.run('logs p -c eye').then(({ stdout }) => stdout),
    (text) => text.includes('PID'),
  );
  t.regex(seen, /^ +1 .* sh -c trap/m); // In a PID namespace of its own, the debug container would be PID 1.
});

check(
  'a pod runs with the handler of its RuntimeClass, and does not start if that is unavailable',
  async (t, { k, namespace }) => {
    const runtimeClass = (name: string, handler: string) => ({
      apiVersion: 'node.k8s.io/v1',
      kind: 'RuntimeClass',
      metadata: { name },
      handler,
    });
    const [known, unknown] = [`known-${namespace}`, `unknown-${namespace}`];
    try {
      const chosen = aPod('chosen', { ...idle, pod: { runtimeClassName: known } });
      const early = await k.fails('create -f -', { input: JSON.stringify(chosen) });
      t.true(early.includes(`pods "chosen" is forbidden: pod rejected: RuntimeClass "${known}" not found`), early);
      await k.apply(runtimeClass(known, 'runc'), runtimeClass(unknown, 'sandboxed'));
      await k.apply(chosen, aPod('never', { ...idle, pod: { runtimeClassName: unknown } }));
      await k.ok('wait pod chosen --for=condition=Ready --timeout=60s');
      const id = (await firstOf(k, 'chosen')).containerID.replace('docker://', '');
      t.is((await docker.getContainer(id).inspect()).HostConfig.Runtime, 'runc');
      await k.apply(aPod('mapped', { ...idle, pod: { hostUsers: false } }));
      await described(k, 'mapped', 'had a container runtime without user namespaces');
      const text = await described(k, 'never', 'FailedCreatePodSandBox');
      t.regex(text, /Failed to create pod sandbox: no runtime for "sandboxed" is configured/);
      t.regex(await k.ok('get pod never'), /never +0\/1 +ContainerCreating /);
    } finally {
      await k.ok(`delete runtimeclass ${known} ${unknown} --ignore-not-found`);
    }
  },
);

check(
  "a claim is bound for its first pod, and the next pod sees the first one's data",
  async (t, { k, namespace, troupe }) => {
    const name = `disk-${namespace}`;
    const folder = path.join(troupe.dataDirectory, name);
    const storage = { storageClassName: name, accessModes: ['ReadWriteOnce'] };
    const size = { storage: '1Gi' };
    await k.apply(
      {
        apiVersion: 'storage.k8s.io/v1',
        kind: 'StorageClass',
        metadata: { name },
        provisioner: 'kubernetes.io/no-provisioner',
        volumeBindingMode: 'WaitForFirstConsumer',
      },
      {
        apiVersion: 'v1',
        kind: 'PersistentVolume',
        metadata: { name },
        spec: { ...storage, capacity: size, hostPath: { path: folder, type: 'DirectoryOrCreate' } },
      },
      {
        apiVersion: 'v1',
        kind: 'PersistentVolumeClaim',
        metadata: { name: 'data' },
        spec: { ...storage, resources: { requests: size } },
      },
    );
    const mounts = { volumeMounts: [{ name: 'data', mountPath: '/data' }] };
    const pod = { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] };
    try {
      t.regex(await k.ok('get pvc data'), /data +Pending /);
      await running(k, aPod('first', { ...sh('echo kept > /data/note; sleep 100000 & wait'), container: mounts, pod }));
      t.regex(await k.ok('get pvc data'), new RegExp(`data +Bound +${name} +1Gi +RWO +${name} `));
      await k.ok('delete pod first --grace-period=0 --force --wait');
      await running(k, aPod('second', { ...idle, container: mounts, pod }));
      t.is(await k.ok('exec second -- cat /data/note'), 'kept\n');
      t.is(readFileSync(path.join(folder, 'note'), 'utf8'), 'kept\n');
      await k.ok('delete pod second --wait');
      await k.ok('delete pvc data');
      const { status } = await until(
        () => k.get(`pv ${name}`),
        (volume) => volume.status.phase === 'Released',
      );
      t.is(status.phase, 'Released');
      t.is(readFileSync(path.join(folder, 'note'), 'utf8'), 'kept\n');
    } finally {
      await k.ok(`delete pv,storageclass ${name} --wait=false --ignore-not-found`);
    }
  },
);
