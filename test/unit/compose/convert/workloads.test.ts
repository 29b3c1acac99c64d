import test from 'ava';
import { expand } from '../../../../schemas/kinds/pod/expansion.js';
import {
  containerOf,
  convert,
  fileFact,
  LOCAL,
  nodeTermOf,
  optionsOfWeb,
  podOf,
  REMOTE,
  serviceOf,
  specOf,
  templateOf,
  web,
} from './converted.js';

const workloadSpec = async (keys: string) => specOf(serviceOf(await convert(web(keys))).workload);

/** The options of every long-running service on a network. */
const always = { dockerDns: true, keepUndeclaredVolumes: true };

test('a plain service is a Deployment with the defaults of Docker rather than those of Kubernetes', async (t) => {
  const conversion = await convert(web(''));
  t.deepEqual([conversion.warnings, conversion.refusals], [[], []]);
  t.like(serviceOf(conversion).workload, { kind: 'Deployment', spec: { replicas: 1, strategy: { type: 'Recreate' } } });
  t.deepEqual(podOf(conversion), {
    containers: [{ name: 'web', image: 'web', imagePullPolicy: 'IfNotPresent' }],
    enableServiceLinks: false,
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 10,
    securityContext: { seccompProfile: { type: 'RuntimeDefault' } },
  });
  t.deepEqual(optionsOfWeb(conversion), { ...always, imageHealthcheck: {} });
});

test('the restart policy and the mode decide the kind of workload', async (t) => {
  const attempts = (restartPolicy: string, backoffLimit: number) => ({
    backoffLimit,
    template: { spec: { restartPolicy } },
  });
  t.like(await workloadSpec('restart: "no"'), attempts('Never', 0));
  t.like(await workloadSpec('restart: "on-failure:3"'), attempts('Never', 3));
  t.like(await workloadSpec('restart: on-failure'), attempts('OnFailure', 2 ** 31 - 1));
  t.like(await workloadSpec('deploy: {mode: replicated-job, replicas: 2}'), { completions: 2, parallelism: 2 });
  t.like(await workloadSpec('deploy: {replicas: 2, restart_policy: {condition: on-failure}}'), { replicas: 2 });
  t.like(await workloadSpec('restart: "no", scale: 0'), { replicas: 0 });
  t.like(await workloadSpec('deploy: {mode: global}'), { updateStrategy: { type: 'RollingUpdate' } });
});

test('update_config sets the steps of a rollout', async (t) => {
  t.like(await workloadSpec('deploy: {replicas: 4, update_config: {parallelism: 2, delay: 20m}}'), {
    strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 2 } },
    minReadySeconds: 1_200,
    progressDeadlineSeconds: 1_800,
  });
  t.like(await workloadSpec('deploy: {update_config: {order: start-first}}'), {
    strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } },
  });
});

test('services come after their dependencies, and one that is awaited must complete', async (t) => {
  const { services } = await convert(`services:
  app: {image: a, depends_on: {migrate: {condition: service_completed_successfully}, off: {condition: service_started}}}
  migrate: {image: a, depends_on: {z: {condition: service_healthy}}}
  off: {image: a, scale: 0}
  z: {image: db}`);
  t.deepEqual(
    services.map(({ name, workload, mustComplete, dependsOn }) => [
      name,
      workload.kind,
      mustComplete,
      dependsOn.length,
    ]),
    [
      ['off', 'Deployment', false, 0],
      ['z', 'Deployment', false, 0],
      ['migrate', 'Job', true, 1],
      ['app', 'Deployment', false, 1],
    ],
  );
});

test("commands, probes and variables survive the pod's expansion unchanged", async (t) => {
  const [written, meant] = ['"$$(A) pa$$$$word $$"', '$(A) pa$$word $'];
  const conversion = await convert(
    web(
      `entrypoint: [${written}], command: [${written}], healthcheck: {test: ${written}}, environment: {A: ${written}, UNSET: }`,
    ),
  );
  const { command, args, readinessProbe, livenessProbe, envFrom } = containerOf(conversion);
  const expanded = [...command!, ...args!, ...readinessProbe!.exec!.command!].map((word) =>
    expand(word, () => 'expanded'),
  );
  t.deepEqual(expanded, [meant, meant, '/bin/sh', '-c', meant]);
  t.is(livenessProbe, undefined);
  t.deepEqual(envFrom, [{ secretRef: { name: 'env.web' } }]);
  t.deepEqual(serviceOf(conversion).objects[0]!.data, { A: btoa(meant) });
});

test('a variable whose name cannot be the key of a Secret reaches the container', async (t) => {
  const conversion = await convert(web('environment: ["Logging:Level=debug"]'));
  const [variable] = containerOf(conversion).env!;
  t.is(variable!.name, 'Logging:Level');
  t.deepEqual(serviceOf(conversion).objects[0]!.data, { [variable!.valueFrom!.secretKeyRef!.key]: btoa('debug') });
});

test('an empty entrypoint makes the command the whole process', async (t) => {
  t.like(containerOf(await convert(web('entrypoint: [""], command: run it'))), {
    command: ['run', 'it'],
    args: undefined,
  });
});

test("a start period shortens the interval until the first success, also of the image's check", async (t) => {
  const own = await convert(
    web('healthcheck: {test: [CMD, ok], timeout: 1500ms, start_period: 1m, start_interval: 2s}'),
  );
  t.like(containerOf(own).readinessProbe, { periodSeconds: 30, timeoutSeconds: 2, failureThreshold: 3 });
  t.deepEqual(optionsOfWeb(own), { ...always, startIntervalSeconds: 2 });
  t.deepEqual(optionsOfWeb(await convert(web('healthcheck: {interval: 48h, start_period: 1m}'))), {
    ...always,
    imageHealthcheck: { periodSeconds: 86_400 },
    startIntervalSeconds: 5,
  });
});

test('a limit reserves nothing', async (t) => {
  t.deepEqual(containerOf(await convert(web('cpus: 1.5, mem_limit: 1g'))).resources, {
    limits: { cpu: '1500m', memory: '1Gi' },
    requests: { cpu: '0', memory: '0' },
  });
});

test('numeric users go into the security context, and what a pod cannot express goes to the node', async (t) => {
  t.deepEqual(
    containerOf(await convert(web('user: "5:6", cap_add: [cap_net_admin], security_opt: [no-new-privileges]')))
      .securityContext,
    {
      runAsUser: 5,
      runAsGroup: 6,
      capabilities: { add: ['NET_ADMIN'] },
      allowPrivilegeEscalation: false,
    },
  );
  const keys = 'user: "app:6", init: true, stop_signal: SIGINT, ulimits: {core: 0}, healthcheck: {disable: true}';
  t.deepEqual(optionsOfWeb(await convert(web(keys))), {
    ...always,
    user: 'app:6',
    init: true,
    stopSignal: 'SIGINT',
    ulimits: { core: { soft: 0, hard: 0 } },
  });
});

test('a pre_start step runs in the built image, on the node that has it', async (t) => {
  const images = new Map([['web', { reference: 'shop-web:1', node: 'here' }]]);
  const conversion = await convert('services: {web: {build: ., pre_start: [{command: migrate}]}}', {
    ...LOCAL,
    images,
  });
  t.deepEqual(conversion.refusals, []);
  t.like(podOf(conversion).initContainers![0], { image: 'shop-web:1', imagePullPolicy: 'Never', args: ['migrate'] });
  t.deepEqual(nodeTermOf(conversion)?.matchFields?.[0]?.values, ['here']);
});

test("Swarm's constraints become node affinity", async (t) => {
  const constraints = '[node.role != manager, node.labels.Zone==East, node.platform.arch == x86_64]';
  t.deepEqual(
    nodeTermOf(await convert(web(`deploy: {placement: {constraints: ${constraints}}}`), REMOTE))?.matchExpressions,
    [
      { key: 'Zone', operator: 'In', values: ['East'] },
      { key: 'kubernetes.io/arch', operator: 'In', values: ['amd64'] },
      { key: 'node-role.kubernetes.io/control-plane', operator: 'DoesNotExist' },
    ],
  );
});

test('a changed variable, secret or config changes only the templates of its users', async (t) => {
  const templates = async ({ variable = 'a', secret = 'a', config = 'a' }) => {
    const text = `services:
  a: {image: a, environment: {V: ${variable}}}
  b: {image: a, secrets: [s]}
  c: {image: a, configs: [c]}
secrets: {s: {file: /s}}
configs: {c: {content: ${config}}}`;
    const conversion = await convert(text, { files: new Map([['/s', fileFact(secret)]]) });
    return ['a', 'b', 'c'].map((name) => JSON.stringify(templateOf(conversion, name)));
  };
  const before = await templates({});
  const changed = async (change: object) => (await templates(change)).map((template, i) => template !== before[i]);
  t.deepEqual(await changed({ variable: 'b' }), [true, false, false]);
  t.deepEqual(await changed({ secret: 'b' }), [false, true, false]);
  t.deepEqual(await changed({ config: 'b' }), [false, false, true]);
});

test('the order of services, variables and mounts in the file does not matter', async (t) => {
  const one = await convert('services: {a_b: {image: a, environment: [X=1, Y=2], volumes: [/x, /y]}, a.b: {image: a}}');
  const other = await convert(
    'services: {a.b: {image: a}, a_b: {image: a, volumes: [/y, /x], environment: [Y=2, X=1]}}',
  );
  t.is(JSON.stringify(one), JSON.stringify(other));
});

test("the platform reaches every kind of pod, but stays out of a Deployment's template", async (t) => {
  const key = 'stack.troupe.dev/platform';
  const replicated = await convert(web('platform: linux/x86_64'));
  t.is(serviceOf(replicated).workload.metadata.annotations![key], 'linux/amd64');
  t.is(templateOf(replicated).metadata!.annotations![key], undefined);
  const global = await convert(web('platform: linux/arm/v6, deploy: {mode: global}'));
  t.is(templateOf(global).metadata!.annotations![key], 'linux/arm/v6');
});
