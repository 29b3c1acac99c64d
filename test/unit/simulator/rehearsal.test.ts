import test from 'ava';
import { parsePlan } from '../../../chaos/plan.js';
import { formatExperiment } from '../../../chaos/rehearse/experiment.js';
import { htmlReport } from '../../../chaos/rehearse/report/html-report.js';
import { Sanitizer } from '../../../chaos/rehearse/sanitizer.js';
import { applyStep } from '../../../chaos/rehearse/apply/apply-step.js';
import type { Source } from '../../../chaos/rehearse/source.js';
import { deleteStep, nodeStep } from '../../../chaos/rehearse/steps.js';
import { reportLines } from '../../../chaos/rehearse/report/text-report.js';
import { FAST_REPLACEMENT } from '../../../schemas/kinds/core/node-failure.js';
import { CONTROL_PLANE_LABEL } from '../../../schemas/kinds/core/node-labels.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { PEERS_CONDITION } from '../../../schemas/sites/neighbor-condition.js';
import type { ClusterCopy, Question } from '../../../simulator/rehearsal/model/cluster-copy.js';
import { isOutage, type Report } from '../../../simulator/rehearsal/model/report.js';
import { RehearsalThread } from '../../../simulator/rehearsal/rehearsal-thread.js';
import {
  aBudget,
  anApp,
  anObject,
  aPriorityClass,
  aVolume,
  inShop,
  localTo,
  mounting,
  ZONE,
} from '../../harness/fixtures/rehearsal-manifests.js';
import { SettledCluster } from '../../harness/stage/settled-cluster.js';

const thread = new RehearsalThread(new URL('../../../bundle/rehearsal-worker.js', import.meta.url));
test.after.always(() => thread.close());

const ask = (copy: ClusterCopy, question: Question) => thread.rehearse({ copy, question, seed: 1 });
const drain = ({ copy }: Pick<Source, 'copy'>, ...nodes: string[]) => ask(copy, nodeStep(copy, 'drain', nodes));
const lose = ({ copy }: Pick<Source, 'copy'>, ...nodes: string[]) => ask(copy, nodeStep(copy, 'lose', nodes));
const apply = (source: Source, ...objects: KubeObject[]) => ask(source.copy, applyStep(source, objects, 'Applying'));
const remove = (source: Source, ...words: string[]) => ask(source.copy, deleteStep(source, words));
const outcomesOf = ({ scenarios }: Report) => scenarios[0]!.outcomes;
const nameOf = ({ workload }: { workload: string }) => workload.split('/')[2]!;
const effectsOf = (report: Report) => Object.fromEntries(outcomesOf(report).map((it) => [nameOf(it), it.effect]));
const textOf = (report: Report) => reportLines(report).join('\n');

function aShop(): SettledCluster {
  const cluster = new SettledCluster(6);
  cluster.run('web', [0, 1, 2]);
  cluster.run('single', [0]);
  cluster.run('guarded', [0]);
  cluster.run('db', [0], { kind: 'StatefulSet', pod: mounting('db') });
  cluster.run('agent', [0, 1, 2, 3, 4, 5], { kind: 'DaemonSet' });
  cluster.run('batch', [4], { kind: 'Job', pod: { restartPolicy: 'Never' } });
  for (const object of [aBudget('guarded', { minAvailable: 1 }), ...aVolume('db', localTo('n0'))]) cluster.add(object);
  return cluster;
}

test.serial('a drain reports what blocks it and what goes down, and takes start-up times from the pods', async (t) => {
  const report = await drain(aShop().source, 'n0');
  t.deepEqual(effectsOf(report), { db: 'staysDown', single: 'down', guarded: 'blocks', web: 'recovers' });
  t.regex(textOf(report), /would not finish.*Pending.*PersistentVolume.*about 2[01] s.*PodDisruptionBudget guarded/s);
});

test.serial('loading a copy restarts no pod, ends no Job and runs no autoscaler', async (t) => {
  const report = await drain(aShop().source, 'n5');
  t.deepEqual([report.verdict, effectsOf(report)], ['safe', {}]);
});

test.serial("a lost node's pods are down at once, and Kubernetes replaces them later than Troupe", async (t) => {
  const { copy } = aShop().source;
  const reports = [await lose({ copy }, 'n0', 'n3'), await lose({ copy: { ...copy, isTroupe: true } }, 'n0')];
  const [foreign, own] = reports.map((report) => outcomesOf(report).find((it) => nameOf(it) === 'single')!);
  t.like(effectsOf(reports[0]!), { db: 'staysDown', single: 'down', web: 'recovers', agent: 'recovers' });
  t.deepEqual(foreign!.timeline[1], [0, 0]);
  t.deepEqual(
    [foreign, own].map((it) => Math.round(it!.downSeconds! / 10)),
    [37, 34],
  );
});

test.serial('fast replacement is predicted if the cluster has it, and its nodes watch each other', async (t) => {
  const predict = async (isTroupe: boolean, isOn: boolean, isWatched: boolean) => {
    const cluster = new SettledCluster(3);
    cluster.run('single', [0]);
    for (const { kind, metadata, status } of cluster.objects) {
      if (isWatched && kind === 'Node') status.conditions.push({ type: PEERS_CONDITION, status: 'True' });
      if (isOn && metadata.name === FAST_REPLACEMENT.namespace)
        metadata.annotations = { [FAST_REPLACEMENT.annotation]: 'on' };
    }
    const report = await lose({ copy: { ...cluster.source.copy, isTroupe } }, 'n0');
    return { traffic: report.trafficSeconds, down: 10 * Math.round(outcomesOf(report)[0]!.downSeconds! / 10) };
  };
  // The new pod takes 20 s to become ready.
  t.deepEqual(await predict(true, true, true), { traffic: 3, down: 30 });
  t.deepEqual(await predict(true, false, true), { traffic: 3, down: 340 });
  t.deepEqual(await predict(true, true, false), { traffic: 25, down: 340 });
  t.deepEqual(await predict(false, true, true), { traffic: 50, down: 370 });
});

test.serial('a lost quorum is reported, and nothing is replaced without it', async (t) => {
  const cluster = aShop();
  for (const node of cluster.objects.slice(1, 4)) node.metadata.labels![CONTROL_PLANE_LABEL] = '';
  t.is((await lose(cluster.source, 'n1')).verdict, 'safe');
  t.regex(textOf(await lose(cluster.source, 'n1', 'n2')), /loses its quorum.*stays at 1 of 3 ready/s);
});

test.serial('an unready pod and its replacements stay unready, until the template changes', async (t) => {
  const cluster = new SettledCluster(3);
  cluster.run('broken', [0, 1])[1]!.status = { phase: 'Running' };
  t.regex(textOf(await drain(cluster.source, 'n0')), /stays down.*broken-1 is not ready/s);
  const fixed = await apply(cluster.source, anApp('broken', { replicas: 2, container: { image: 'app:2' } }));
  t.like(outcomesOf(fixed)[0], { effect: 'recovers', ready: { before: 1, after: 2 } });
});

test.serial('a copy gains no default StorageClass, and a volume that needs a provisioner is unknown', async (t) => {
  const cluster = new SettledCluster(2);
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const db = anApp('db', { kind: 'StatefulSet', spec: { volumeClaimTemplates: [{ metadata: { name: 'a' }, spec }] } });
  t.regex(textOf(await apply(cluster.source, db)), /stays at 0 of 1.*unbound/s);
  const metadata = { name: 'disk', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } };
  const fields = { provisioner: 'example.com/disk', volumeBindingMode: 'WaitForFirstConsumer' };
  cluster.add(anObject('storage.k8s.io/v1', 'StorageClass', metadata, fields));
  t.deepEqual(effectsOf(await apply(cluster.source, db)), { db: 'unknown' });
});

test.serial('a ReadWriteOnce volume moves in a drain, but stays attached to a lost node', async (t) => {
  const cluster = new SettledCluster(3);
  cluster.run('files', [0], { pod: mounting('files') });
  for (const object of aVolume('files', { csi: { driver: 'example.com', volumeHandle: 'a' } })) cluster.add(object);
  t.deepEqual(effectsOf(await drain(cluster.source, 'n0')), { files: 'down' });
  t.regex(textOf(await lose(cluster.source, 'n0')), /stays down.*still attached to n0/s);
});

test.serial('operators, other schedulers, webhooks, unreadable types and drift are never safe', async (t) => {
  const ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Pg', name: 'pg', uid: 'pg', controller: true }];
  const rules = [{ apiGroups: [''], resources: ['pods/eviction'] }];
  const aWebhook = (objectSelector: object) =>
    anObject(
      'admissionregistration.k8s.io/v1',
      'ValidatingWebhookConfiguration',
      { name: 'guard' },
      { webhooks: [{ rules, objectSelector }] },
    );
  const changes: Record<string, (cluster: SettledCluster) => unknown> = {
    'no harm found': (cluster) => cluster.add(aWebhook({ matchLabels: { app: 'other' } })),
    'unknown.*guard may change or refuse pods': (cluster) => cluster.add(aWebhook({})),
    'unknown.*scheduler volcano': (cluster) => cluster.run('gang', [0, 1], { pod: { schedulerName: 'volcano' } }),
    'unknown.*even without the step': (cluster) => cluster.run('growing', [0], { replicas: 2 }),
    'unknown.*operator of its Pg': (cluster) =>
      cluster.run('pg', [0, 1], { replicas: 0 }).map((pod) => Object.assign(pod.metadata, { ownerReferences })),
  };
  for (const [expected, change] of Object.entries(changes)) {
    const cluster = new SettledCluster(3);
    cluster.run('web', [0, 1]);
    change(cluster);
    t.regex(textOf(await drain(cluster.source, 'n0')), new RegExp(`^Draining n0: (the result is )?${expected}`, 's'));
  }
  const copy = { ...aShop().source.copy, unreadable: ['resourcequotas'] };
  t.regex(textOf(await drain({ copy }, 'n5')), /result is unknown.*could not be listed: resourcequotas/s);
});

test.serial('a pod that is terminating after a rollout causes no doubt, unless it may stay for long', async (t) => {
  const drainWith = async (deletionTimestamp: string) => {
    const cluster = new SettledCluster(3);
    const [old] = cluster.run('web', [2, 0, 1], { replicas: 2 });
    Object.assign(old!.metadata, { deletionTimestamp, deletionGracePeriodSeconds: 30 });
    return textOf(await drain(cluster.source, 'n0'));
  };
  t.regex(await drainWith('2031-05-02T00:00:20Z'), /^Draining n0: no harm found/);
  for (const deadline of ['2031-05-01T23:50:00Z', '2031-05-02T01:00:00Z'])
    t.regex(await drainWith(deadline), /result is unknown.*even without the step/s);
});

test.serial('pods that fit only in some orders are harm, and the report says that the seeds disagree', async (t) => {
  const cluster = new SettledCluster(3);
  cluster.run('large', [0, 1], { cpu: 2_000 });
  cluster.run('small', [0, 2], { cpu: 1_000 });
  cluster.run('filler', [2], { cpu: 1_900 });
  t.regex(textOf(await drain(cluster.source, 'n0')), /large +stays at 1 of 2.*Insufficient cpu.*seeds disagree/s);
});

test.serial(
  'apply rolls out exactly when the template changes, also in a field that the copy leaves out',
  async (t) => {
    const cluster = new SettledCluster(2);
    const withValue = (value: string) => ({ kind: 'StatefulSet' as const, container: { env: [{ name: 'A', value }] } });
    cluster.run('db', [0], withValue('old'));
    t.deepEqual(effectsOf(await apply(cluster.source, anApp('db', withValue('old')))), {});
    t.deepEqual(effectsOf(await apply(cluster.source, anApp('db', withValue('new')))), { db: 'down' });
    t.deepEqual(effectsOf(await apply(cluster.source, anApp('db', { kind: 'StatefulSet' }))), { db: 'down' });
    const saved = { ...cluster.source, originals: new Map(), sanitizer: new Sanitizer('applied-') };
    t.deepEqual(effectsOf(await apply(saved, anApp('db', withValue('new')))), { db: 'down' });
  },
);

test.serial('apply reports stuck rollouts, quotas, missing configuration and invalid manifests', async (t) => {
  const cluster = new SettledCluster(3);
  cluster.run('web', [0, 1]);
  cluster.add(anObject('v1', 'ResourceQuota', inShop('pods'), { spec: { hard: { pods: '4' } } }));
  const cases = [
    [{ cpu: 5_000 }, /rollout stuck with 2 of 2.*Insufficient cpu/s],
    [{ replicas: 9 }, /4 of 9.*exceeded quota/s],
    [{ replicas: 0 }, /scaled to zero/],
    [{ replicas: 1 }, /no harm found/],
    [{ container: { envFrom: [{ configMapRef: { name: 'a' } }] } }, /stuck.*ConfigMap shop\/a does not exist/s],
    [{ container: { envFrom: [{ secretRef: { name: 'a' } }] } }, /is unknown.*Secret shop\/a may not exist/s],
    [{ spec: { replica: 1 } }, /do harm.*unknown field/s],
    [{ container: { env: [{ name: '' }] } }, /do harm.*env\[0\].name/s],
    [{ spec: { selector: { matchExpressions: [{ key: 'app', operator: 'Exists' }] } } }, /do harm.*immutable/s],
  ] as const;
  for (const [change, expected] of cases)
    t.regex(textOf(await apply(cluster.source, anApp('web', { replicas: 2, ...(change as object) }))), expected);
  t.is((await apply(cluster.source, anObject('example.com/v1', 'Service', inShop('a')))).verdict, 'unknown');
});

test.serial('delete reports lost workloads and claims, and deletions that do not finish', async (t) => {
  const { source } = aShop();
  const report = await remove(source, 'namespace', 'shop');
  t.deepEqual(Object.values(effectsOf(report)), Array(6).fill('deleted'));
  t.deepEqual(report.scenarios[0]!.problems, ['claim shop/db is deleted, and its data may be too']);
  t.regex(textOf(await remove(source, 'pvc/db')), /waits for kubernetes.io\/pvc-protection/);
  t.is((await remove(source, 'pod', 'web-0')).verdict, 'safe');
  t.like(effectsOf(await remove(source, 'node', 'n0')), { single: 'down', db: 'staysDown', agent: 'recovers' });
});

test.serial('weakest agrees with an exhaustive search on six nodes', async (t) => {
  const cluster = new SettledCluster(6);
  cluster.add(aPriorityClass());
  const pod = { nodeSelector: { [ZONE]: 'c' } };
  cluster.run('important', [2], { cpu: 3_000, pod: { ...pod, priorityClassName: 'high' } });
  cluster.run('victim', [5], { cpu: 3_000, pod });
  const placements = { stacked: [1, 1], zonal: [0, 3], pair: [0, 4], spread: [0, 1, 3] };
  for (const [name, nodes] of Object.entries(placements)) cluster.run(name, nodes);
  const [{ copy }, names] = [cluster.source, ['n0', 'n1', 'n2', 'n3', 'n4', 'n5']];
  const pairs = names.flatMap((a, i) => names.slice(i + 1).map((b) => [a, b])); // They include the zones.
  const smallest: Record<string, readonly string[]> = {};
  for (const nodes of [...names.map((name) => [name]), ...pairs])
    for (const outcome of outcomesOf(await lose({ copy }, ...nodes)).filter(isOutage))
      smallest[nameOf(outcome)] ??= nodes;
  const report = await ask(copy, { action: 'weakest', failures: 2 });
  const found = report.weaknesses!.flatMap((it) =>
    report.scenarios.filter(({ title }) => title === it.failure).map(({ nodes }) => [nameOf(it), nodes]),
  );
  t.deepEqual(Object.fromEntries(found), smallest);
  t.deepEqual([smallest['victim'], smallest['spread']], [['n2'], undefined]);
  t.regex(textOf(report), /preempts it.*add capacity.*add a node.*zone a.*run 3 replicas.*nodes and zones/s);
});

test.serial('an outage becomes a valid experiment, and text in the HTML report stays text', async (t) => {
  const report = await lose(aShop().source, 'n0');
  t.like(parsePlan(formatExperiment(report, 'shop/deployment/single')!), {
    namespace: 'shop',
    steadyState: [{ object: { type: 'deployment', name: 'single' }, atLeast: 1 }],
    steps: [
      {
        action: {
          what: 'pods',
          owner: { type: 'deployment', name: 'single' },
          node: '*',
          fault: { action: 'isolate' },
        },
      },
    ],
  });
  t.throws(() => formatExperiment(report, 'shop/deployment/web'), { message: /try --workload shop/ });
  const html = htmlReport(JSON.parse(JSON.stringify(report).replaceAll(/n0|single|2031/g, '<img>')) as Report);
  t.true(html.includes('&#60;img&#62;'));
  t.notRegex(html, /<img|<script|https?:/);
});
