/** What a rehearsal cannot show is never safe, and what does not matter is not unknown. */
import test from 'ava';
import { htmlReport } from '../../../chaos/rehearse/report/html-report.js';
import { applyStep } from '../../../chaos/rehearse/apply/apply-step.js';
import type { Source } from '../../../chaos/rehearse/source.js';
import { deleteStep, nodeStep } from '../../../chaos/rehearse/steps.js';
import { reportLines } from '../../../chaos/rehearse/report/text-report.js';
import { setLastApplied } from '../../../schemas/apply/last-applied.js';
import { CONTROL_PLANE_LABEL } from '../../../schemas/kinds/core/node-labels.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import type { ClusterCopy, Question } from '../../../simulator/rehearsal/model/cluster-copy.js';
import { RehearsalThread } from '../../../simulator/rehearsal/rehearsal-thread.js';
import {
  anApp,
  anObject,
  type App,
  aPriorityClass,
  aVolume,
  inShop,
  mounting,
} from '../../harness/fixtures/rehearsal-manifests.js';
import { SettledCluster } from '../../harness/stage/settled-cluster.js';

const thread = new RehearsalThread(new URL('../../../bundle/rehearsal-worker.js', import.meta.url));
test.after.always(() => thread.close());

type Cluster = { readonly source: Source };
const reportOf = (copy: ClusterCopy, question: Question) => thread.rehearse({ copy, question, seed: 1 });
const ask = async (copy: ClusterCopy, question: Question) => reportLines(await reportOf(copy, question)).join(' ');
const drain = ({ source: { copy } }: Cluster) => ask(copy, nodeStep(copy, 'drain', ['n0']));
const lose = ({ source: { copy } }: Cluster) => ask(copy, nodeStep(copy, 'lose', ['node/n0']));
const apply = ({ source }: Cluster, ...objects: KubeObject[]) => ask(source.copy, applyStep(source, objects, 'It'));
const remove = ({ source }: Cluster, target: string) => ask(source.copy, deleteStep(source, [target]));
const web = (app: App = {}) => anApp('web', { replicas: 2, ...app });
const saved = ({ source }: Cluster): Cluster => ({ source: { ...source, originals: new Map() } });

function withWeb(app: App = {}): SettledCluster {
  const cluster = new SettledCluster(3);
  cluster.run('web', [0, 1], app);
  return cluster;
}

test.serial('a changed object is named as untried or unknown, and one that was not read is unknown', async (t) => {
  const manifestsOf = (n: number) => [
    anObject('v1', 'Service', inShop('a'), { spec: { ports: [{ port: n }] } }),
    anObject('networking.k8s.io/v1', 'Ingress', inShop('a'), { spec: { rules: [{ host: `a${n}` }] } }),
    anObject('v1', 'ConfigMap', inShop('a'), { data: n === 1 ? { a: '', b: '' } : { a: '' } }),
    anObject('v1', 'ServiceAccount', inShop('a'), { imagePullSecrets: [{ name: `a${n}` }] }),
    anObject('v1', 'ResourceQuota', inShop('a'), { spec: { hard: { pods: `${10 / n}` } } }),
    anObject('v1', 'Namespace', { name: 'a', labels: { a: `${n}` } }),
  ];
  const [cluster, scaled] = [withWeb(), web({ replicas: 3 })];
  for (const manifest of manifestsOf(1)) cluster.add(setLastApplied(manifest, manifest));
  t.regex(await apply(cluster, scaled, ...manifestsOf(1)), /no harm found/);
  const changed = await apply(cluster, scaled, ...manifestsOf(2));
  t.regex(changed, /is unknown.*Unknown: the effect of ResourceQuota shop.a /);
  t.regex(changed, /Not tried.*service.a: spec.ports.*ingress.a: spec.rules.*data.b .removed.*imagePullSecrets/);
  const unread = await apply(saved(cluster), ...manifestsOf(1));
  for (const { kind } of manifestsOf(1)) t.regex(unread, new RegExp(`is unknown.*Unknown: [a-z ]*${kind} `));
  t.regex(await apply(cluster, scaled, anObject('v1', 'Secret', inShop('a'))), /is unknown.*Secret shop.a is not/);
});

test.serial('a template is unknown if it needs a new key or a driver, or starts no pod', async (t) => {
  const withKey = (key: string) => ({ env: [{ name: 'A', valueFrom: { secretKeyRef: { name: 'a', key } } }] });
  const container = { ...withKey('password'), ports: [{ containerPort: 80 }] };
  const cluster = withWeb({ container });
  const cases: [App, RegExp][] = [
    [{ container: { ...container, image: 'app:2' } }, /no harm found.*Not tried.*image \(app:2\)/],
    [{ container: { ...container, ...withKey('pasword') } }, /is unknown.*key pasword of Secret shop.a may not/],
    [{ pod: { volumes: [{ name: 'a', csi: { driver: 'example.com' } }] } }, /is unknown.*inline csi volume/],
    [{ cpu: 5_000, spec: { paused: true } }, /is unknown.*no pod starts from its new template/],
  ];
  for (const [change, expected] of cases) t.regex(await apply(cluster, web({ container, ...change })), expected);
});

test.serial('without the Services in the copy, a dropped port is unknown, and other steps are not', async (t) => {
  const { source } = withWeb({ container: { ports: [{ containerPort: 80 }] } });
  const { services: _, ...objects } = source.copy.objects;
  const cluster = { source: { ...source, copy: { ...source.copy, objects } } };
  t.regex(await apply(cluster, web()), /is unknown.*lose the port 80/);
  t.regex(await drain(cluster), /no harm found/);
});

test.serial('an outdated export, a repeated manifest and an invalid Job are not safe', async (t) => {
  const [cluster, exported] = [withWeb(), web()];
  for (const { metadata } of cluster.objects) metadata.resourceVersion = '2';
  exported.metadata.resourceVersion = '1';
  t.regex(await apply(cluster, exported), /do harm.*resourceVersion is out of date/);
  t.regex(await apply(saved(cluster), exported), /is unknown.*check of the resourceVersion/);
  t.regex(await apply(cluster, web({ replicas: 3 }), web()), /is unknown.*several manifests/);
  const job = anApp('job', { kind: 'Job', pod: { restartPolicy: 'Never' }, container: { env: [{ name: '' }] } });
  t.regex(await apply(cluster, job), /do harm.*env\[0\].name/);
});

test.serial('a namespace can be created with its workloads, and must exist otherwise', async (t) => {
  const [cluster, app] = [withWeb(), web()];
  app.metadata.namespace = 'new';
  const pod = anObject('v1', 'Pod', app.metadata, { spec: app['spec'].template.spec });
  t.regex(await apply(cluster, anObject('v1', 'Namespace', { name: 'new' }), app, pod), /no harm found/);
  t.regex(await apply(cluster, app), /do harm.*"new" not found/);
});

test.serial('a scale-down that deletes claims is harm', async (t) => {
  const claim = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  };
  const spec = { volumeClaimTemplates: [claim], persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } };
  const cluster = new SettledCluster(2);
  for (const [i, pod] of cluster.run('web', [0, 1], { kind: 'StatefulSet', spec }).entries()) {
    Object.assign(pod.spec, mounting(`data-web-${i}`));
    for (const object of aVolume(`data-web-${i}`, { hostPath: { path: '/a' } })) cluster.add(object);
  }
  t.regex(await apply(cluster, web({ kind: 'StatefulSet', spec, replicas: 1 })), /do harm.*data-web-1 is deleted/);
});

test.serial('evicting a pod that is not ready yet is not safe, but a Pending pod elsewhere is', async (t) => {
  const cluster = withWeb();
  const [pending] = cluster.run('huge', [0], { cpu: 5_000 });
  Object.assign(pending!, { spec: { ...pending!.spec, nodeName: undefined }, status: { phase: 'Pending' } });
  t.regex(await drain(cluster), /no harm found/);
  const [starting] = cluster.run('starting', [0]);
  starting!.status = { phase: 'Running' };
  t.regex(await drain(cluster), /is unknown.*no ready pod now/);
  cluster.add(anObject('v1', 'Pod', inShop('bare'), { spec: starting!.spec, status: starting!.status }));
  t.regex(await drain(cluster), /do harm.*bare +deleted/);
});

test.serial('the loss of a control-plane or etcd node is not safe merely because it runs no pod', async (t) => {
  const cluster = new SettledCluster(3);
  for (const node of cluster.objects.slice(0, 3)) node.metadata.labels![CONTROL_PLANE_LABEL] = '';
  const { source } = cluster;
  t.regex(await lose({ source: { ...source, copy: { ...source.copy, isTroupe: true } } }), /is unknown.*voting/);
  t.regex(await remove(cluster, 'node/n0'), /is unknown.*from the control plane/);
  cluster.objects[0]!.metadata.labels!['node-role.kubernetes.io/etcd'] = 'true';
  t.regex(await lose(cluster), /do harm.*loses its quorum/);
});

test.serial("a webhook for a drain's nodes or a rollout's ReplicaSets makes the result unknown", async (t) => {
  const [cluster, webhooks] = [withWeb(), [{ rules: [{ apiGroups: ['*'], resources: ['nodes', 'replicasets'] }] }]];
  cluster.add(
    anObject('admissionregistration.k8s.io/v1', 'ValidatingWebhookConfiguration', { name: 'a' }, { webhooks }),
  );
  t.regex(await drain(cluster), /is unknown.*refuse nodes/);
  t.regex(await apply(cluster, web({ cpu: 60 })), /is unknown.*refuse replicasets/);
});

test.serial('a long toleration is awaited, and an iSCSI disk stays attached to a lost node', async (t) => {
  const cluster = new SettledCluster(3);
  const tolerations = [{ operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 1_800 } as const];
  cluster.run('patient', [0], { pod: { tolerations } });
  cluster.run('files', [0], { pod: mounting('files') });
  for (const object of aVolume('files', { iscsi: {} })) cluster.add(object);
  t.regex(await lose(cluster), /files +stays down.*still attached to n0.*patient +down for about 31 min/);
});

test.serial('a drain respects the volume limits of the other nodes', async (t) => {
  const cluster = new SettledCluster(2);
  for (const i of [0, 1]) {
    const drivers = [{ name: 'example.com', nodeID: 'a', allocatable: { count: 1 } }];
    cluster.add(anObject('storage.k8s.io/v1', 'CSINode', { name: `n${i}` }, { spec: { drivers } }));
    cluster.run(`db${i}`, [i], { pod: mounting(`db${i}`) });
    for (const object of aVolume(`db${i}`, { csi: { driver: 'example.com' } })) cluster.add(object);
  }
  t.regex(await drain(cluster), /stays down.*max volume count(?!.*preemption)/);
});

test.serial('weakest doubts a workload that an unsimulated one may preempt, and its page has no green', async (t) => {
  const cluster = new SettledCluster(3);
  cluster.run('web', [0, 1])[1]!.spec.priority = 2_000; // The other pod can still be preempted.
  cluster.add(aPriorityClass());
  cluster.run('gang', [1, 2], { pod: { schedulerName: 'volcano', priorityClassName: 'high' } });
  const report = await reportOf(cluster.source.copy, { action: 'weakest', failures: 1 });
  t.like(report.weaknesses![0], {
    result: 'unknown',
    doubts: ['shop/deployment/gang is not simulated, and may preempt it'],
  });
  t.notRegex(htmlReport(report), /<td class="safe"|<td>–/);
});

test.serial('a pod that depends on a controller outside the simulation is unknown', async (t) => {
  const cases: [App, RegExp][] = [
    [{ pod: { readinessGates: [{ conditionType: 'example.com/registered' }] } }, /its readiness gates are not/],
    [{ pod: { resourceClaims: [{ name: 'gpu', resourceClaimName: 'gpu' }] } }, /its ResourceClaims are not/],
    [{ pod: { schedulingGates: [{ name: 'example.com/quota' }] } }, /its scheduling gates are not/],
  ];
  for (const [app, reason] of cases) {
    const text = await apply(withWeb(), web(app));
    t.regex(text, /is unknown/);
    t.regex(text, reason);
  }
  const cluster = new SettledCluster(3);
  for (const { metadata } of cluster.run('web', [0, 1])) metadata.finalizers = ['example.com/keep'];
  t.regex(await drain(cluster), /is unknown.*its finalizer example.com.keep is not/);
});

test.serial('an outage has no known duration in a site, or if a type could not be read', async (t) => {
  const cluster = new SettledCluster(3);
  cluster.run('web', [0]);
  const { source } = cluster;
  t.regex(await lose(cluster), /down for about/);
  const copy = { ...source.copy, unreadable: ['resourcequotas'] };
  t.regex(await lose({ source: { ...source, copy } }), /down for an unknown time.*some types could not be read/);
  cluster.objects[0]!.metadata.labels![SITE_LABEL] = 'store-1';
  t.regex(await lose(cluster), /down for an unknown time.*the policies of its site are not/);
});

test.serial('a workload that the cluster may preempt instead of the simulated victim is not safe', async (t) => {
  const cluster = new SettledCluster(7);
  for (const { metadata } of cluster.objects.slice(0, 4)) metadata.labels!['pool'] = 'fast';
  cluster.add(aPriorityClass());
  cluster.run('urgent', [0, 3], { cpu: 3_000, pod: { priorityClassName: 'high', nodeSelector: { pool: 'fast' } } });
  cluster.run('web', [1, 5], { cpu: 1_500 });
  cluster.run('db', [2], { cpu: 1_500 });
  t.regex(await drain(cluster), /is unknown.*may preempt different pods/);
  cluster.objects[4]!.metadata.labels!['pool'] = 'fast';
  t.regex(await drain(cluster), /no harm found/);
});

test.serial('weakest doubts the workloads that could be victims', async (t) => {
  const cluster = new SettledCluster(3);
  cluster.add(aPriorityClass());
  cluster.run('urgent', [0], { cpu: 1_800, pod: { priorityClassName: 'high' } });
  cluster.run('filler', [1], { cpu: 2_200 });
  cluster.run('pair', [0, 2], { cpu: 2_200 });
  cluster.run('spread', [1, 2], { cpu: 50, pod: { priorityClassName: 'high' } });
  const { weaknesses } = await reportOf(cluster.source.copy, { action: 'weakest', failures: 1 });
  const results = Object.fromEntries(weaknesses!.map(({ workload, result }) => [workload, result]));
  t.like(results, { 'shop/deployment/pair': 'unknown', 'shop/deployment/spread': 'survives' });
});
