/** How users see scheduling decisions, with the real kubectl and with `troupe explain-placement`. */
import { until } from '../../harness/deadlines.js';
import { aPod } from '../../harness/fixtures/a-workload.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { runTroupe } from '../../harness/cluster/troupe-process.js';

const check = await onCluster({ nodes: 4 });

const explain = async (kubeconfig: string, ...args: string[]): Promise<string> =>
  (await runTroupe(['explain-placement', '--kubeconfig', kubeconfig, ...args])).stdout;

const isTold = (pod: any) => pod.status.conditions?.some(({ type }: any) => type === 'PodScheduled') === true;

check('an unschedulable pod is reported promptly, and the node counts per reason add up', async (t, { k }) => {
  await k.ok('taint node node-1 dedicated=gpu:NoSchedule');
  await k.ok('cordon node-2');
  try {
    const startedMs = performance.now();
    await k.apply(aPod('huge', { container: { resources: { requests: { cpu: '10k' } } } }));
    const pod = await until(() => k.get('pod huge'), isTold);
    t.log(`kubectl saw it after ${Math.round(performance.now() - startedMs)} ms, its own starts included`);
    const { message, lastTransitionTime } = pod.status.conditions.find(({ type }: any) => type === 'PodScheduled');
    // The one-second bound is tested in virtual time (auction/silent-pool-reporter.test.ts), because this machine may
    // be busy.
    t.true(Date.parse(lastTransitionTime) - Date.parse(pod.metadata.creationTimestamp) <= 5000);
    t.regex(
      message,
      /^0\/4 nodes are available: 1 node\(s\) had untolerated taint\(s\), 1 node\(s\) were unschedulable, 2 Insufficient cpu\. /,
    );
    const said = await until(
      () => k.ok('describe pod huge'),
      (text) => text.includes('FailedScheduling'),
    );
    t.regex(said, /Warning +FailedScheduling +\S+ +default-scheduler +0\/4 nodes are available: /);
  } finally {
    await k.ok('uncordon node-2');
    await k.ok('taint node node-1 dedicated-');
  }
});

check('explain-placement explains a running pod and a pending one', async (t, { k, namespace, troupe }) => {
  await k.apply(aPod('web', { container: { resources: { requests: { cpu: '100m' } } } }));
  await k.apply(aPod('lost', { pod: { nodeSelector: { disk: 'ssd' } } }));
  await k.ok('wait --for=condition=Ready pod/web --timeout=30s');
  const { nodeName } = (await k.get('pod web')).spec;
  const web = await explain(troupe.kubeconfig, 'web', '-n', namespace);
  t.regex(web, new RegExp(`^Status: +scheduled on ${nodeName}$`, 'm'));
  t.regex(web, new RegExp(`this pod was assigned to ${nodeName}\\.$`, 'm'));
  t.regex(web, new RegExp(`^ +${nodeName} \\(current\\) +\\d`, 'm'));
  const lost = await explain(troupe.kubeconfig, 'pod/lost', '-n', namespace);
  t.regex(lost, /^Auction now: 4 nodes in \d pools?, none would accept it\.$/m);
  t.regex(lost, /^ +4 +node-\d, node-\d, node-\d, … +labels that match disk=ssd$/m);
  const { now } = JSON.parse(await explain(troupe.kubeconfig, 'lost', '-n', namespace, '-o', 'json'));
  t.is(now.nodes, 4);
  const failed = await t.throwsAsync(explain(troupe.kubeconfig, 'nobody', '-n', namespace));
  t.regex(
    failed.message,
    new RegExp(`troupe: pod nobody not found in namespace ${namespace}; use -n to select another`),
  );
});

check('explain-placement reports which nodes a DaemonSet skips, and why', async (t, { k, namespace, troupe }) => {
  const template = {
    metadata: { labels: { app: 'logs' } },
    spec: {
      nodeSelector: { 'kubernetes.io/hostname': 'node-3' },
      containers: [{ name: 'c', image: 'example.test/app:1', resources: { requests: { cpu: '10k' } } }],
    },
  };
  const spec = { selector: { matchLabels: { app: 'logs' } }, template };
  await k.apply({ apiVersion: 'apps/v1', kind: 'DaemonSet', metadata: { name: 'logs' }, spec });
  const { items } = await until(
    () => k.get('pods'),
    ({ items: pods }) => pods.some(isTold),
  );
  const said = await explain(troupe.kubeconfig, 'ds/logs', '-n', namespace);
  t.regex(said, /running on 0 of 1 eligible nodes; the cluster has 4$/m);
  t.regex(said, /^ +logs-\w{5} +node-3 +0\/4 nodes are available: /m);
  t.regex(said, /^ +3 +node-\d, node-\d, node-\d +labels that match kubernetes.io\/hostname=node-3$/m);
  const pod = await explain(troupe.kubeconfig, items[0].metadata.name, '-n', namespace);
  t.regex(pod, /^ +1 +node-3 +\S+ more cpu\nThe pod is pinned to one node: /m);
});

check(
  'a pod of an absent scheduler stays pending, and explain-placement names the scheduler',
  async (t, { k, namespace, troupe }) => {
    await k.apply(aPod('foreign', { pod: { schedulerName: 'mine' } }));
    const said = await explain(troupe.kubeconfig, 'foreign', '-n', namespace);
    t.regex(said, /pending: no profile serves schedulerName "mine" in this cluster, .* Profiles: default-scheduler/);
    t.false(isTold(await k.get('pod foreign')));
  },
);

const illegal: readonly [what: string, pod: object, words: RegExp][] = [
  [
    'spread',
    { topologySpreadConstraints: [{ maxSkew: 0, topologyKey: '', whenUnsatisfiable: 'Perhaps', minDomains: 0 }] },
    /topologySpreadConstraints\[0\]\.maxSkew: Invalid value: 0: must be greater than zero.*topologySpreadConstraints\[0\]\.topologyKey: Required value: can not be empty.*whenUnsatisfiable: Unsupported value: "Perhaps": supported values: "DoNotSchedule", "ScheduleAnyway"/s,
  ],
  [
    'anti-affinity',
    { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector: {} }] } } },
    /podAntiAffinity\.requiredDuringSchedulingIgnoredDuringExecution\[0\]\.topologyKey: Required value: can not be empty/,
  ],
  [
    'node affinity',
    {
      affinity: {
        nodeAffinity: {
          preferredDuringSchedulingIgnoredDuringExecution: [
            { weight: 101, preference: { matchExpressions: [{ key: 'a', operator: 'Near', values: ['b'] }] } },
          ],
        },
      },
    },
    /\[0\]\.weight: Invalid value: 101: must be in the range 1-100.*operator: Invalid value: "Near": not a valid selector operator/s,
  ],
  [
    'toleration',
    { tolerations: [{ operator: 'Equal', value: 'x', effect: 'Never' }] },
    /tolerations\[0\]\.operator: Invalid value: "Equal": operator must be Exists when `key` is empty, which means "match all values and all keys".*tolerations\[0\]\.effect: Unsupported value: "Never": supported values: /s,
  ],
];

check('invalid constraints are rejected with the field path', async (t, { k }) => {
  for (const [what, pod, words] of illegal) {
    const input = JSON.stringify(aPod('bad', { pod }));
    t.regex(await k.fails('create -f -', { input }), words, what);
  }
});

check(
  'a pod of another scheduler runs where that binds it, and only that scheduler reports on it',
  async (t, { k, namespace }) => {
    await k.apply(aPod('foreign', { pod: { schedulerName: 'other' } }));
    const [{ metadata }] = (await k.get('nodes')).items;
    const target = { kind: 'Node', name: metadata.name };
    const input = JSON.stringify({ apiVersion: 'v1', kind: 'Binding', metadata: { name: 'foreign' }, target });
    await k.ok(`create --raw /api/v1/namespaces/${namespace}/pods/foreign/binding -f -`, { input });
    await k.ok('wait --for=condition=Ready pod/foreign --timeout=30s');
    t.is((await k.get('pod foreign')).spec.nodeName, metadata.name);
    await until(() => k.ok('get events --field-selector involvedObject.name=foreign,reason=Started -o name'), Boolean);
    const told = await k.get('events --field-selector involvedObject.name=foreign');
    const reasons: string[] = told.items.map(({ reason }: { reason: string }) => reason);
    t.true(reasons.includes('Started'));
    t.false(reasons.includes('Scheduled'));
  },
);

check('a pod can be created immediately after its namespace', async (t, { troupe }) => {
  const all = troupe.kubectl;
  const names = Array.from({ length: 10 }, (_, i) => `quick-${i}`);
  const items = names.flatMap((name) => {
    const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
    return [namespace, { ...aPod('p'), metadata: { name: 'p', namespace: name } }];
  });
  const said = await all.ok('create -f -', { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) });
  t.is(said.match(/^pod\/p created$/gm)?.length, names.length);
  await all.ok(['delete', 'namespace', '--wait=false', ...names]);
});
