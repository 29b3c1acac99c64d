/** Horizontal pod autoscaling, as a user sees it. */
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { until } from '../../harness/deadlines.js';
import { OtherApiServer } from '../../harness/servers/other-api-server.js';

const check = await onCluster({ nodes: 2 });

const aDeployment = (name: string, cpuUsage: string) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name },
  spec: {
    selector: { matchLabels: { app: name } },
    template: {
      metadata: { labels: { app: name }, annotations: { 'simulated.troupe.dev/cpu-usage': cpuUsage } },
      spec: {
        terminationGracePeriodSeconds: 1,
        containers: [{ name: 'main', image: 'example.test/app:1', resources: { requests: { cpu: '100m' } } }],
      },
    },
  },
});

const conditionsOf = async (k: KubectlSession, name: string): Promise<string[]> =>
  ((await k.get(`hpa ${name}`)).status.conditions ?? []).map(({ type, reason }: any) => `${type} ${reason}`);

check('an HPA scales a Deployment up while CPU utilization is above the target', async (t, { k }) => {
  await k.apply(aDeployment('web', '120m'));
  await k.ok('autoscale deployment web --cpu-percent=50 --min=1 --max=3');
  await until(
    () => k.get('deployment web'),
    ({ spec }: any) => spec.replicas === 3,
  );
  await k.ok('rollout status deployment/web --timeout=30s');
  // A single sample can be off on a busy machine.
  await until(
    () => k.ok('get hpa web'),
    (row) => /Deployment\/web +cpu: 1[12]\d%\/50% +1 +3 +\d/.test(row),
  );
  const described = await k.ok('describe hpa web');
  t.regex(
    described,
    /SuccessfulRescale .*New size: 3; reason: cpu resource utilization \(percentage of request\) above target/,
  );
  t.deepEqual(
    (await conditionsOf(k, 'web')).map((text) => text.split(' ')[0]),
    ['AbleToScale', 'ScalingActive', 'ScalingLimited'],
  );
});

check('an HPA reports a missing target, missing requests and a missing metrics adapter', async (t, { k }) => {
  const autoscaler = (name: string, metric: object) => ({
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name },
    spec: { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name }, maxReplicas: 3, metrics: [metric] },
  });
  const memory = {
    type: 'Resource',
    resource: { name: 'memory', target: { type: 'Utilization', averageUtilization: 50 } },
  };
  const external = { type: 'External', external: { metric: { name: 'queue' }, target: { type: 'Value', value: '3' } } };
  for (const name of ['unsaid', 'queued']) await k.apply(aDeployment(name, '10m'));
  await k.ok('rollout status deployment/unsaid --timeout=30s');
  for (const [name, metric] of [
    ['none', memory],
    ['unsaid', memory],
    ['queued', external],
  ] as const)
    await k.apply(autoscaler(name, metric));
  const said = (name: string, reason: string) =>
    until(
      () => conditionsOf(k, name),
      (conditions) => conditions.includes(reason),
    );
  await said('none', 'AbleToScale FailedGetScale');
  await said('unsaid', 'ScalingActive FailedGetResourceMetric');
  await said('queued', 'ScalingActive FailedGetExternalMetric');
  // Until the first sample there is nothing to compare with a request.
  const missing = /missing request for memory in container main of Pod unsaid-/;
  t.regex(
    await until(
      () => k.ok('describe hpa unsaid'),
      (text) => missing.test(text),
    ),
    missing,
  );
});

check("an HPA scales a Deployment on an adapter's external metric", async (t, { k, namespace }) => {
  const version = 'external.metrics.k8s.io/v1beta1';
  await k.apply(aDeployment('worker', '10m'));
  await k.ok('rollout status deployment/worker --timeout=30s');
  const adapter = await OtherApiServer.start(k, 'adapter', [version], ({ url }) => {
    if (!url.pathname.endsWith('/jobs')) return { kind: 'APIResourceList', groupVersion: version, resources: [] };
    return { kind: 'ExternalMetricValueList', apiVersion: version, items: [{ metricName: 'jobs', value: '29' }] };
  });
  t.teardown(() => adapter.stop());
  const target = { type: 'AverageValue', averageValue: '10' };
  const selector = { matchLabels: { queue: 'mail' } };
  await k.apply({
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'worker' },
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'worker' },
      maxReplicas: 5,
      metrics: [{ type: 'External', external: { metric: { name: 'jobs', selector }, target } }],
    },
  });
  await until(
    () => k.get('deployment worker'),
    ({ spec }: any) => spec.replicas === 3,
  );
  const { url, headers } = adapter.heard.find((one) => one.url.pathname.endsWith('/jobs'))!;
  t.is(`${url.pathname}${url.search}`, `/apis/${version}/namespaces/${namespace}/jobs?labelSelector=queue%3Dmail`);
  t.is(headers['x-remote-user'], 'system:serviceaccount:kube-system:horizontal-pod-autoscaler');
  await k.ok('delete apiservice v1beta1.external.metrics.k8s.io');
});
