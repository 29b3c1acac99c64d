/** What kubectl and Helm see of a hub with two members. The tests build on each other. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import ava from 'ava';
import { deadlineFor, until } from '../../harness/deadlines.js';
import { findHelms, runHelm } from '../../harness/programs/helm.js';
import { findKubectl } from '../../harness/programs/kubectl.js';
import { removeTroupe, runTroupe, startTroupe, type TroupeProcess } from '../../harness/cluster/troupe-process.js';

const [kubectl, [helm]] = [findKubectl(), findHelms()];
const missing = kubectl.binary === undefined ? kubectl.why : helm ? undefined : 'Helm is not installed';
const test = (
  missing ? (title: string) => ava.skip(`${title} (${missing})`, () => {}) : ava.serial
) as typeof ava.serial;

let hub: TroupeProcess;
let eu: TroupeProcess;
let us: TroupeProcess;

const troupe = async (on: TroupeProcess, line: string) =>
  (await runTroupe([...line.split(' '), '--kubeconfig', on.kubeconfig])).stdout;

ava.before(async () => {
  if (missing) return;
  [hub, eu, us] = await Promise.all([startTroupe(undefined), startTroupe(undefined), startTroupe(undefined)]);
  for (const [name, member] of Object.entries({ eu, us })) {
    const line = await troupe(hub, `federation token --name ${name} --label region=${name}`);
    await troupe(member, `federation join ${line.trim().split(' ').at(-1)}`);
  }
});
ava.after.always(() => Promise.all([hub, eu, us].map((one) => one && removeTroupe(one))));

const templateOf = (app: string, more = {}) => ({
  metadata: { labels: { app } },
  spec: { containers: [{ name: app, image: `${app}:1` }], ...more },
});

const finishing = (app: string) =>
  templateOf(app, { restartPolicy: 'Never', containers: [{ name: app, image: `${app}:1`, command: ['true'] }] });

const workload = (kind: string, name: string, spec = {}) => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name },
  spec: { selector: { matchLabels: { app: name } }, template: templateOf(name), ...spec },
});

const placement = {
  apiVersion: 'troupe.dev/v1',
  kind: 'Placement',
  metadata: { name: 'default' },
  spec: {
    rollout: { stagesBy: 'region' },
    overrides: [
      {
        clusters: { matchLabels: { region: 'eu' } },
        target: { kind: 'ConfigMap' },
        patch: { data: { currency: 'EUR' } },
      },
    ],
  },
};

const chartObjects = [
  placement,
  workload('Deployment', 'web', { replicas: 2 }),
  workload('StatefulSet', 'db', { replicas: 2 }),
  workload('DaemonSet', 'logs'),
  { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' }, data: { currency: 'USD' } },
  { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec: { type: 'NodePort', ports: [{ port: 80 }] } },
  {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name: 'web' },
    spec: { minAvailable: 1, selector: { matchLabels: { app: 'web' } } },
  },
  {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: 'migrate', annotations: { 'helm.sh/hook': 'post-install' } },
    spec: { template: finishing('migrate') },
  },
  {
    apiVersion: 'batch/v1',
    kind: 'CronJob',
    metadata: { name: 'report' },
    spec: { schedule: '0 0 1 1 *', suspend: true, jobTemplate: { spec: { template: finishing('report') } } },
  },
  {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'check', annotations: { 'helm.sh/hook': 'test' } },
    spec: finishing('check').spec,
  },
];

function writeChart(): string {
  const chart = path.join(hub.dataDirectory, 'chart');
  mkdirSync(path.join(chart, 'templates'), { recursive: true });
  writeFileSync(path.join(chart, 'Chart.yaml'), 'apiVersion: v2\nname: shop\nversion: 1.0.0\n');
  for (const [index, object] of chartObjects.entries())
    writeFileSync(path.join(chart, 'templates', `${index}.yaml`), JSON.stringify(object, null, 2));
  return chart;
}

/** The images of an application's running pods in both members. */
const images = (app: string) =>
  Promise.all(
    [eu, us].map(({ kubectl: k }) =>
      k.ok(
        `get pods -n shop -l app=${app} --field-selector status.phase=Running -o jsonpath={..spec.containers[0].image}`,
      ),
    ),
  );
const rolledOut = (what: string) => hub.kubectl.ok(`rollout status -n shop ${what} --timeout=60s`);

test('helm install --wait returns when an unchanged chart runs in the members', async (t) => {
  const labels = { 'troupe.dev/federated': 'true' };
  await hub.kubectl.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop', labels } });
  const timeout = `--timeout=${Math.round(deadlineFor(60_000) / 1_000)}s`;
  await runHelm(helm!, hub.kubectl.in('shop'), ['install', 'shop', writeChart(), '--wait', timeout]);
  t.deepEqual(await images('web'), ['web:1 web:1', 'web:1 web:1']);
  t.deepEqual((await images('db')).sort(), ['', 'db:1 db:1']);
  for (const what of ['deployment/web', 'statefulset/db', 'daemonset/logs']) await rolledOut(what);
  await hub.kubectl.ok('wait -n shop --for condition=Ready placement/default --timeout=60s');
  t.regex(await troupe(hub, 'explain-placement cm/settings -n shop --cluster eu'), /currency: EUR/);
  t.is(await eu.kubectl.ok('get secrets -n shop -o name'), '', "Helm's release record stays at the hub");
});

test('helm test, kubectl run and a Job from a CronJob each run in one member', async (t) => {
  const shop = hub.kubectl.in('shop');
  t.regex(await runHelm(helm!, shop, ['test', 'shop', `--timeout=${deadlineFor(60_000)}ms`]), /Phase: +Succeeded/);
  await shop.ok('run debug --image debug:1 --annotations troupe.dev/cluster=us');
  t.is(await us.kubectl.ok('get -n shop pod/debug -o name'), 'pod/debug\n');
  t.regex(await shop.fails('run debug --image debug:1'), /already exists/);
  t.regex(
    await shop.fails('run other --image debug:1 --annotations troupe.dev/cluster=mars'),
    /no member named "mars"/,
  );
  await shop.ok('create job now --from cronjob/report');
  await shop.ok('wait --for condition=Complete job/now --timeout=60s');
  const uid = await shop.ok('get job/now -o jsonpath={.metadata.uid}');
  t.regex(await shop.ok(`get pods -l batch.kubernetes.io/controller-uid=${uid} -o name`), /^pod\/now-\w+\n$/);
});

test('a bad image halts at the first stage, and kubectl rollout undo recovers', async (t) => {
  const shop = hub.kubectl.in('shop');
  const spec = { progressDeadlineSeconds: 1, template: { spec: { containers: [{ name: 'web', image: 'missing' }] } } };
  await shop.ok(['patch', 'deployment/web', '-p', JSON.stringify({ spec })]);
  t.regex(await shop.fails('rollout status deployment/web --timeout=60s'), /exceeded its progress deadline/);
  await shop.ok('wait --for jsonpath={.status.pending[0].reason}=RolloutHalted placement/default --timeout=60s');
  t.is(await us.kubectl.ok('get -n shop deployment/web -o jsonpath={..image}'), 'web:1');
  await shop.ok('rollout undo deployment/web');
  await shop.ok(['patch', 'deployment/web', '-p', '{"spec":{"progressDeadlineSeconds":600}}']);
  await rolledOut('deployment/web');
  t.deepEqual(await images('web'), ['web:1 web:1', 'web:1 web:1']);
});

test("explain-placement shows each cluster's bid for divided replicas", async (t) => {
  const shop = hub.kubectl.in('shop');
  await shop.ok(['patch', 'placement/default', '--type', 'merge', '-p', '{"spec":{"replicas":"Divide"}}']);
  await shop.ok('scale deployment/web --replicas 6');
  await rolledOut('deployment/web');
  const explained = await troupe(hub, 'explain-placement deploy/web -n shop');
  t.log(explained);
  t.regex(explained, /6 of 6 replicas are updated and 6 are available, in 2 clusters/);
  t.regex(explained, /CLUSTER +FIT +WON +REASON\n +\w\w +\d+ +\d *\n +\w\w +\d+ +\d/);
});

test("an autoscaler scales divided replicas at the hub, by the members' metrics", async (t) => {
  const shop = hub.kubectl.in('shop');
  const target = { type: 'AverageValue', averageValue: '1' };
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
  const spec = {
    scaleTargetRef,
    maxReplicas: 8,
    metrics: [{ type: 'Resource', resource: { name: 'memory', target } }],
  };
  await shop.apply({ apiVersion: 'autoscaling/v2', kind: 'HorizontalPodAutoscaler', metadata: { name: 'web' }, spec });
  await shop.ok('wait --for jsonpath={.status.availableReplicas}=8 deployment/web --timeout=90s');
  for (const { kubectl: k } of [eu, us]) t.is(await k.ok('get hpa -n shop -o name'), '');
});

test("a new pod goes to the member that has its claim's data", async (t) => {
  const shop = hub.kubectl.in('shop');
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  const podOf = (name: string, claimName: string, annotations = {}) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, annotations },
    spec: templateOf(name, { volumes: [{ name: 'data', persistentVolumeClaim: { claimName } }] }).spec,
  });
  for (const [name, member] of Object.entries({ eu, us })) {
    await shop.apply({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec });
    await shop.apply(podOf(`writer-${name}`, name, { 'troupe.dev/cluster': name }));
    await shop.ok(`wait pvc/${name} --for=jsonpath={.status.phase}=Bound`);
    await shop.apply(podOf(`reader-${name}`, name));
    t.is(await member.kubectl.ok(`get pod reader-${name} -n shop -o name`), `pod/reader-${name}\n`);
    await shop.ok(`delete pod writer-${name} reader-${name}`);
  }
});

test('an autoscaled duplicate returns from zero replicas', async (t) => {
  const [atHub, inMember] = [hub.kubectl.in('paused'), eu.kubectl.in('paused')];
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
  await atHub.apply(
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'paused', labels: { 'troupe.dev/federated': 'true' } } },
    { ...placement, spec: { clusters: { matchLabels: { region: 'eu' } } } },
    workload('Deployment', 'web'),
    {
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'web' },
      spec: { scaleTargetRef, maxReplicas: 4 },
    },
  );
  await atHub.ok('rollout status deployment/web');
  for (const replicas of [0, 2]) {
    await atHub.ok(`scale deployment/web --replicas ${replicas}`);
    await inMember.ok(`wait deployment/web --for=jsonpath={.spec.replicas}=${replicas}`);
  }
  const autoscalers = await until(
    () => inMember.ok('get hpa -o name'),
    (names) => names !== '',
  );
  t.is(autoscalers, 'horizontalpodautoscaler.autoscaling/web\n');
});

test('helm uninstall removes the chart from the members, although it deletes the Placement too', async (t) => {
  await runHelm(helm!, hub.kubectl.in('shop'), ['uninstall', 'shop']);
  for (const { kubectl: k } of [eu, us])
    t.is(
      await until(
        () => k.ok('get deploy,sts,ds,svc,pdb -n shop -o name'),
        (names) => names === '',
      ),
      '',
    );
});

test("a member keeps a StatefulSet's volume through hub-only, and its pod through a release", async (t) => {
  const [atHub, inMember] = [hub.kubectl.in('till'), eu.kubectl.in('till')];
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  await atHub.apply(
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'till', labels: { 'troupe.dev/federated': 'true' } } },
    { ...placement, spec: { clusters: { matchLabels: { region: 'eu' } } } },
    workload('StatefulSet', 'db', {
      persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete', whenScaled: 'Delete' },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
    }),
  );
  const identityOf = (name: string) =>
    inMember.ok(`get ${name} -o jsonpath={.metadata.uid}{.metadata.deletionTimestamp}`);
  await atHub.ok('rollout status statefulset/db');
  const data = await identityOf('pvc/data-db-0');
  t.regex(await atHub.fails('delete statefulset/db --dry-run=server --warnings-as-errors'), /in these members: eu/);

  await atHub.ok('annotate statefulset/db troupe.dev/hub-only=true');
  await inMember.ok('wait pod/db-0 --for=delete');
  await atHub.ok('wait statefulset/db --for=jsonpath={.status.replicas}=0');
  await atHub.ok('annotate statefulset/db troupe.dev/hub-only-');
  await atHub.ok('rollout status statefulset/db');
  const pod = await identityOf('pod/db-0');

  await atHub.ok('annotate statefulset/db troupe.dev/release=true');
  await until(
    () => inMember.ok('get statefulsets -l troupe.dev/federated-object -o name'),
    (names) => names === '',
  );
  await atHub.ok('delete statefulset/db');
  t.deepEqual([await identityOf('pvc/data-db-0'), await identityOf('pod/db-0')], [data, pod]);
});
