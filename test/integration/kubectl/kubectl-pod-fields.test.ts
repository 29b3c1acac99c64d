/** Users are warned about pod settings that Troupe does not apply, however the settings are written. */
import { until } from '../../harness/deadlines.js';
import { aDeployment, aPod } from '../../harness/fixtures/a-workload.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';

const check = await onCluster();

const securityContext = { windowsOptions: { runAsUserName: 'app' } };
const container = { securityContext, lifecycle: { stopSignal: 'SIGINT' } };

const warnedPaths = (stderr: string): string[] =>
  [...stderr.matchAll(/^Warning: (\S+): /gm)].map(([, path]) => path!).sort();

const pathsOf = (container: string) => [
  `${container}.lifecycle.stopSignal`,
  `${container}.securityContext.windowsOptions`,
];

check('pods and pod templates with unsupported settings get a warning at the write', async (t, { k }) => {
  const write = async (line: string, object: object) => {
    const { code, stderr } = await k.run(`${line} -f -`, { input: JSON.stringify(object) });
    t.is(code, 0, stderr);
    return warnedPaths(stderr);
  };
  const inTemplate = pathsOf('spec.template.spec.containers[0]');
  t.deepEqual(await write('create', aPod('web', { container })), pathsOf('spec.containers[0]'));
  t.deepEqual(await write('apply --server-side', aDeployment('a', { container, replicas: 0 })), inTemplate);
  t.deepEqual(await write('apply', aDeployment('b', { replicas: 0 })), []);
  t.deepEqual(await write('apply', aDeployment('b', { container, replicas: 0 })), inTemplate);
  const template = {
    metadata: { annotations: { 'seccomp.security.alpha.kubernetes.io/pod': 'runtime/default' } },
    spec: { restartPolicy: 'Never', containers: [{ name: 'main', image: 'app:1', ...container }] },
  };
  const spec = { schedule: '@daily', suspend: true, jobTemplate: { spec: { template } } };
  t.deepEqual(await write('create', { apiVersion: 'batch/v1', kind: 'CronJob', metadata: { name: 'c' }, spec }), [
    'spec.jobTemplate.spec.template.metadata.annotations[seccomp.security.alpha.kubernetes.io/pod]',
    ...pathsOf('spec.jobTemplate.spec.template.spec.containers[0]'),
  ]);
});

check('an ephemeral container with an unsupported setting gets a warning and an event', async (t, { k }) => {
  await k.apply(aPod('web'));
  await k.ok('wait --for=condition=Ready pod/web --timeout=60s');
  const patch = JSON.stringify({ spec: { ephemeralContainers: [{ name: 'debug', image: 'app:1', securityContext }] } });
  const { stderr } = await k.run(['patch', 'pod', 'web', '--subresource', 'ephemeralcontainers', '-p', patch]);
  const path = 'spec.ephemeralContainers[0].securityContext.windowsOptions';
  t.deepEqual(warnedPaths(stderr), [path], stderr);
  await until(
    () => k.ok('get events --field-selector reason=UnsupportedField'),
    (events) => events.includes(path),
  );
});
