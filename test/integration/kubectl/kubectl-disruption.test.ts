/** Disruptions with the real kubectl: PodDisruptionBudgets that a drain respects, and preemption. */
import { until } from '../../harness/deadlines.js';
import { aDeployment, aPod } from '../../harness/fixtures/a-workload.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';

const check = await onCluster({ nodes: 2 });

check('a drain is blocked by a PodDisruptionBudget, and succeeds once the budget allows it', async (t, { k }) => {
  await k.apply(aDeployment('web', { replicas: 2 }));
  await k.ok('rollout status deploy/web --timeout=30s');
  t.is(await k.ok('create pdb web --selector=app=web --min-available=2'), 'poddisruptionbudget.policy/web created\n');
  await until(
    () => k.get('pdb web'),
    ({ status }) => status.currentHealthy === 2 && status.observedGeneration === 1,
  );
  t.regex(await k.ok('get pdb'), /^NAME +MIN AVAILABLE +MAX UNAVAILABLE +ALLOWED DISRUPTIONS +AGE\nweb +2 +N\/A +0 +/);
  t.regex(await k.ok('describe pdb web'), /Allowed disruptions: +0\n +Current: +2\n +Desired: +2\n +Total: +2/);
  const [pod] = (await k.get('pods')).items;
  const node = pod.spec.nodeName;
  const refused = await k.fails(`drain ${node} --pod-selector=app=web --timeout=6s`);
  t.regex(refused, /Cannot evict pod as it would violate the pod's disruption budget\./);
  t.is((await k.get('pods --field-selector status.phase=Running')).items.length, 2);
  await k.ok(['patch', 'pdb', 'web', '-p', '{"spec":{"minAvailable":1}}']);
  t.regex(await k.ok(`drain ${node} --pod-selector=app=web --timeout=60s`), /drained\n$/);
  t.deepEqual((await k.get(`pods --field-selector spec.nodeName=${node}`)).items, []);
  await k.ok('wait --for=jsonpath={.status.currentHealthy}=2 pdb/web --timeout=30s');
  await k.ok(`uncordon ${node}`);
  await k.ok(`delete pdb/web deploy/web --timeout=30s`);
});

check(
  'a high-priority pod preempts a lower-priority one, which gets a Preempted event',
  async (t, { k, namespace }) => {
    const { allocatable } = (await k.get('node node-1')).status;
    const cpu = `${Math.floor(Number.parseInt(allocatable.cpu, 10) * 600)}m`;
    const resources = { requests: { cpu } };
    const priorityClass = {
      apiVersion: 'scheduling.k8s.io/v1',
      kind: 'PriorityClass',
      metadata: { name: namespace },
      value: 1000,
    };
    await k.apply(priorityClass);
    try {
      await k.apply(...['low-1', 'low-2'].map((name) => aPod(name, { container: { resources } })));
      await k.ok('wait --for=condition=Ready pod/low-1 pod/low-2 --timeout=30s');
      await k.apply(aPod('high', { container: { resources }, pod: { priorityClassName: namespace } }));
      await k.ok('wait --for=condition=Ready pod/high --timeout=60s');
      const left = (await k.get('pods')).items.map(({ metadata }: any) => metadata.name);
      t.is(left.filter((name: string) => name.startsWith('low')).length, 1);
      const said = await until(
        () => k.ok('get events --field-selector reason=Preempted'),
        (events) => events.includes('Preempted by pod'),
      );
      t.regex(said, /pod\/low-[12] +Preempted by pod \S+ on node node-[12]/);
      t.is((await k.get('pod high')).status.nominatedNodeName, undefined);
    } finally {
      await k.ok(`delete priorityclass ${namespace}`);
    }
  },
);
