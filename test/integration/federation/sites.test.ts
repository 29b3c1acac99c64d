/** What kubectl sees of a Placement for three sites with one simulated node each. The tests build on each other. */
import ava from 'ava';
import type { KubeObject, Pod } from '../../../schemas/meta/object.js';
import { ClusterProcesses, type RoleProcess, whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { until } from '../../harness/deadlines.js';
import { findKubectl } from '../../harness/programs/kubectl.js';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { noUpstream, runTroupe } from '../../harness/cluster/troupe-process.js';

const found = findKubectl();
const why = whyNoCluster() ?? (found.binary === undefined ? found.why : undefined);
const test = (why ? (title: string) => ava.skip(`${title} (${why})`, () => {}) : ava.serial) as typeof ava.serial;

let cluster: ClusterProcesses;
let kubectl: KubectlSession;
/** The agent of the site b. */
let remote: RoleProcess;

const SITES = ['a', 'b', 'c'];
const siteOfNode = new Map<string, string>();

ava.before(async () => {
  if (why) return;
  cluster = await ClusterProcesses.start({ hosts: 1, nodes: 2, hostFlags: ['--node-monitor-grace-period', '10s'] });
  remote = cluster.role('node', 'remote', ['--runtime', 'simulated', ...noUpstream]);
  cluster.nodes.push(remote);
  await cluster.ready();
  kubectl = cluster.kubectl.in('shop');
  const labels = { 'troupe.dev/federated': 'sites', 'pod-security.kubernetes.io/enforce': 'baseline' };
  await kubectl.apply(
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop', labels } },
    ...SITES.map((name, ring) =>
      troupe('Site', name, { heartbeatSeconds: 5, reserved: false }, { ring: String(ring) }),
    ),
  );
  const names: string[] = (await kubectl.get('nodes')).items.map(({ metadata }: KubeObject) => metadata.name);
  const free = ['a', 'c'];
  for (const name of names) siteOfNode.set(name, name.startsWith('remote') ? 'b' : free.shift()!);
  await Promise.all(names.map((name) => kubectl.ok(`label node ${name} troupe.dev/site=${siteOfNode.get(name)}`)));
});
ava.after.always(async () => {
  remote?.signal('SIGCONT');
  await cluster?.stop();
});

const objectOf = (apiVersion: string) => (kind: string, name: string, spec: object, labels?: object) => ({
  apiVersion,
  kind,
  metadata: { name, labels },
  spec,
});
const [troupe, apps, core] = [objectOf('troupe.dev/v1'), objectOf('apps/v1'), objectOf('v1')];

const templateOf = (app: string, pod = {}, container = {}) => ({
  metadata: { labels: { app } },
  spec: { containers: [{ name: app, image: `${app}:1`, ...container }], ...pod },
});
const workload = (kind: string, app: string, pod = {}, container = {}, spec = {}) =>
  apps(kind, app, { selector: { matchLabels: { app } }, template: templateOf(app, pod, container), ...spec });

const inSite = (name: string) => ({ matchLabels: { 'troupe.dev/site': name } });
const overrides = [
  { sites: inSite('a'), target: { kind: 'ConfigMap', name: 'settings' }, patch: { data: { currency: 'EUR' } } },
  { sites: inSite('c'), target: { kind: 'Deployment', name: 'web' }, patch: { spec: { replicas: 2 } } },
];
const placement = (spec = {}) =>
  troupe('Placement', 'default', { sites: {}, rollout: { stagesBy: 'ring' }, overrides, ...spec });

const podsOf = async (app: string): Promise<Pod[]> => (await kubectl.get(`pods -l app=${app}`)).items;
/** The site of each pod's node, with what `describe` returns. */
const placed = async (app: string, describe = ({ spec }: Pod) => spec.containers[0]!.image) =>
  (await podsOf(app)).map((pod) => `${siteOfNode.get(pod.spec.nodeName!)} ${describe(pod)}`).sort();
const untilPlaced = (app: string, expected: readonly string[]) =>
  until(
    () => placed(app),
    (pods) => pods.join() === expected.join(),
  );

test('unchanged manifests run once in each site, with its overrides, hostnames and volumes', async (t) => {
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  const scaled = { scaleTargetRef: { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' }, maxReplicas: 3 };
  await kubectl.apply(
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'settings' }, data: { currency: 'USD' } },
    core('Service', 'db', { clusterIP: 'None', selector: { app: 'db' } }),
    core('PersistentVolumeClaim', 'data', claim),
    workload(
      'Deployment',
      'web',
      { nodeSelector: { 'kubernetes.io/os': 'linux' } },
      { envFrom: [{ configMapRef: { name: 'settings' } }] },
    ),
    workload('StatefulSet', 'db', { volumes }, {}, { serviceName: 'db' }),
    objectOf('autoscaling/v2')('HorizontalPodAutoscaler', 'db', scaled),
    objectOf('batch/v1')('Job', 'setup', {
      template: templateOf('setup', { restartPolicy: 'Never' }, { command: ['true'] }),
    }),
  );
  await kubectl.ok('wait deployment/web --for=jsonpath={.status.conditions[-1].reason}=NoPlacement');
  t.deepEqual((await kubectl.get('pods')).items, []);

  await kubectl.apply(placement());
  await kubectl.ok('rollout status deployment/web');
  await kubectl.ok('rollout status statefulset/db');
  await kubectl.ok('wait job/setup --for=condition=Complete');
  await kubectl.ok('wait placement/default --for=condition=Ready');
  const configOf = ({ spec }: Pod) => spec.containers[0]!.envFrom![0]!.configMapRef!.name;
  t.deepEqual(await placed('web', configOf), ['a settings--a', 'b settings', 'c settings', 'c settings']);
  t.like((await podsOf('web'))[0]!.spec.nodeSelector, { 'kubernetes.io/os': 'linux' });
  t.deepEqual((await kubectl.get('configmap settings--a')).data, { currency: 'EUR' });
  t.deepEqual(
    await placed('db', ({ spec }) => `${spec.hostname} ${spec.volumes![0]!.persistentVolumeClaim!.claimName}`),
    SITES.map((site) => `${site} db-0 data--${site}`),
  );
  const { items } = await kubectl.get('pvc/data hpa/db--b job/setup deployment/web');
  t.like(items, [
    { status: { phase: 'Bound' } },
    { spec: { scaleTargetRef: { name: 'db--b' } } },
    { status: { succeeded: 3 } },
    { status: { availableReplicas: 1 } },
  ]);
  t.regex(items[3].status.conditions.at(-1).message, /4 of 4 replicas are updated and 4 are available/);
  await kubectl.ok('logs deployment/web');
  const { stdout } = await runTroupe(['federation', 'status', '--kubeconfig', cluster.kubeconfig]);
  t.regex(stdout, /^shop\/default +3\/3 +6\/6$/m);
});

test('a Job that fails in its sites fails the Placement until it is deleted', async (t) => {
  const { metadata, spec } = templateOf('broken', { restartPolicy: 'Never' });
  const template = { metadata: { ...metadata, annotations: { 'simulated.troupe.dev/exit-code': '1' } }, spec };
  await kubectl.apply(objectOf('batch/v1')('Job', 'broken', { template, backoffLimit: 0 }));
  const pending = () => kubectl.ok('get placement/default -o jsonpath={.status.pending[*].message}');
  t.regex(await until(pending, (text) => text.includes('a, b, c')), /the Job failed in a, b, c/);
  await kubectl.ok('delete job/broken');
  await kubectl.ok('wait placement/default --for=condition=Ready');
});

test('a site that is offline keeps its pods, is skipped by a rollout, and catches up', async (t) => {
  remote.signal('SIGSTOP');
  await kubectl.ok('wait placement/default --for=jsonpath={.status.reachableClusters}=2 --timeout=60s');
  await kubectl.ok('set image deployment/web web=web:2');
  await kubectl.ok('rollout status deployment/web');
  await untilPlaced('web', ['a web:2', 'b web:1', 'c web:2', 'c web:2']);
  t.like(await kubectl.get('deployment web--b'), { metadata: { generation: 1 } });
  remote.signal('SIGCONT');
  await untilPlaced('web', ['a web:2', 'b web:2', 'c web:2', 'c web:2']);
});

test('a site that a failed rollout has not reached starts pods with a deleted ConfigMap and ServiceAccount', async (t) => {
  const needed = ['ConfigMap', 'ServiceAccount'].map((kind) => ({ apiVersion: 'v1', kind, metadata: { name: 'old' } }));
  const envFrom = [{ configMapRef: { name: 'old' } }];
  await kubectl.apply(...needed, workload('Deployment', 'till', { serviceAccountName: 'old' }, { envFrom }));
  await kubectl.ok('rollout status deployment/till');
  await kubectl.apply(workload('Deployment', 'till', { serviceAccountName: 'default' }, { image: 'missing' }));
  t.regex(await kubectl.fails('delete cm old --dry-run=server --warnings-as-errors'), /retained as old\.retained/);
  const retained = () => kubectl.ok('get cm,sa -l troupe.dev/retained -o name');
  t.is(await retained(), '');
  await kubectl.ok('delete cm/old sa/old');
  await kubectl.ok('delete pods -l app=till,troupe.dev/site=c');
  await until(
    () => placed('till', ({ status }) => status?.phase),
    (pods) => pods.includes('c Running'),
  );
  await kubectl.ok('delete deployment/till');
  await until(retained, (names) => names === '');
});

test('a copy that is changed or deleted is restored, and a site that is deselected keeps only its claim and its finished Job', async (t) => {
  await Promise.all([kubectl.ok('scale deployment/web--a --replicas 3'), kubectl.ok('delete deployment/web--b')]);
  await kubectl.apply(
    placement({ sites: { matchExpressions: [{ key: 'ring', operator: 'In', values: ['0', '1'] }] } }),
  );
  await untilPlaced('web', ['a web:2', 'b web:2']);
  const left = () => kubectl.ok('get deployments,statefulsets,hpa,jobs,pvc -l troupe.dev/site=c -o name');
  t.truthy(await until(left, (names) => names === 'job.batch/setup--c\npersistentvolumeclaim/data--c\n'));
});

test("the namespace's Pod Security level and quota apply to the copies", async (t) => {
  const quota = core('ResourceQuota', 'daemons', { hard: { 'count/daemonsets.apps': 2 } });
  await kubectl.apply(quota);
  await kubectl.ok(['wait', 'quota/daemons', '--for=jsonpath={.status.used}']);
  await kubectl.apply(workload('DaemonSet', 'agent', { hostPID: true }));
  await until(
    () => kubectl.ok('get events -o jsonpath={.items[*].message}'),
    (text) => /rejected by [ab]: .*exceeded quota/.test(text) && text.includes('violates PodSecurity'),
  );
  t.deepEqual(await podsOf('agent'), []);
});

test("a policy's exemption for controllers does not cover an override", async (t) => {
  const admission = objectOf('admissionregistration.k8s.io/v1');
  const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['*'], resources: ['configmaps'] }];
  const expression = "request.userInfo.username.startsWith('system:') || !has(object.data.debug)";
  await kubectl.apply(
    admission('ValidatingAdmissionPolicy', 'no-debug', {
      matchConstraints: { resourceRules, objectSelector: { matchLabels: { guarded: 'true' } } },
      validations: [{ expression }],
    }),
    admission('ValidatingAdmissionPolicyBinding', 'no-debug', { policyName: 'no-debug', validationActions: ['Deny'] }),
  );
  const metadata = { name: 'guarded', labels: { guarded: 'true' } };
  const guarded = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { a: 'b' } };
  const input = JSON.stringify({ ...guarded, data: { debug: 'on' } });
  await until(
    () => kubectl.run('create --dry-run=server -f - --as ann --as-group system:masters', { input }),
    ({ stderr }) => stderr.includes('no-debug'),
  );
  const { spec } = await kubectl.get('placement default');
  const target = { kind: 'ConfigMap', name: 'guarded' };
  const override = { sites: inSite('a'), target, patch: { data: { debug: 'on' } } };
  await kubectl.apply(guarded, placement({ ...spec, overrides: [...overrides, override] }));
  await until(
    () => kubectl.ok('get placement default -o jsonpath={.status.pending[*].reason}'),
    (reasons) => reasons.includes('InvalidOverride'),
  );
  t.regex(await kubectl.fails('get configmap guarded--a'), /not found/);
  await kubectl.ok('delete validatingadmissionpolicybinding/no-debug configmap/guarded');
  await kubectl.apply(placement(spec));
});

test('a Placement is rejected if it has settings that do not apply to sites', async (t) => {
  const rejection = (object: object, session = kubectl) =>
    session.fails('apply -f -', { input: JSON.stringify(object) });
  const service = { target: { kind: 'Service' }, patch: { spec: { type: 'NodePort' } } };
  const wrong = await rejection(
    placement({ sites: undefined, clusters: {}, replicas: 'Divide', overrides: [service] }),
  );
  for (const path of ['clusters: Forbidden', 'sites: Required', 'replicas: Forbidden', 'overrides[0].target.kind'])
    t.true(wrong.includes(`spec.${path}`), wrong);
  t.regex(await rejection(placement(), kubectl.in('default')), /troupe\.dev\/federated=sites/);
});

test('a selector that matches nothing removes nothing, and the last site is emptied only by deleting its copies', async (t) => {
  await kubectl.apply(workload('Deployment', 'local', { nodeSelector: { 'troupe.dev/site': 'a' } }));
  await untilPlaced('local', ['a local:1']);
  await kubectl.apply(placement({ sites: { matchLabels: { rign: '0' } } }));
  await kubectl.ok('wait placement/default --for=jsonpath={.status.conditions[0].reason}=NoClusters');
  t.deepEqual(await placed('web'), ['a web:2', 'b web:2']);
  await kubectl.apply(placement({ sites: { matchLabels: { ring: '0' } } }));
  await untilPlaced('web', ['a web:2']);
  await kubectl.ok('label site a ring-');
  await kubectl.ok('wait placement/default --for=jsonpath={.status.conditions[0].reason}=NoClusters');
  t.deepEqual(await placed('web'), ['a web:2']);
  await kubectl.ok('delete deployments,statefulsets,daemonsets -l troupe.dev/site=a');
  await untilPlaced('web', []);
  await kubectl.ok('wait configmap/settings--a --for=delete');
  await kubectl.ok('label site a ring=0');
  await untilPlaced('web', ['a web:2']);
});

test('a deleted claim names the sites with its data, waits for their pods, and can be taken back', async (t) => {
  await untilPlaced('db', ['a db:1']);
  const volumes = () => kubectl.ok('get pvc -l troupe.dev/site -o jsonpath={.items[*].spec.volumeName}');
  const [before, { spec }] = [await volumes(), await kubectl.get('pvc data')];
  t.regex(await kubectl.fails('delete pvc data --dry-run=server --warnings-as-errors'), /in these sites: a, b, c/);
  await kubectl.ok('delete pvc data --wait=false');
  await until(
    () => kubectl.ok('get placement default -o jsonpath={.status.pending[*].reason}'),
    (reasons) => reasons.includes('ClaimTerminating'),
  );
  await kubectl.ok('delete pvc data --cascade=orphan');
  await kubectl.apply(core('PersistentVolumeClaim', 'data', spec));
  await kubectl.ok('wait pvc/data --for=jsonpath={.status.phase}=Bound');
  t.is(await volumes(), before);
});

test('deleting the originals deletes their copies and pods', async (t) => {
  await kubectl.ok('delete deployment/web deployment/local statefulset/db job/setup daemonset/agent');
  const left = () => kubectl.ok('get deployments,replicasets,statefulsets,jobs,pods -o name');
  t.is(await until(left, (names) => names === ''), '');
});

test('the retained claims of a StatefulSet that runs once are bound, and are not copied', async (t) => {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec }];
  for (const metadata of [
    { name: 'central', annotations: { 'troupe.dev/hub-only': 'true' } },
    { name: 'single', labels: { 'troupe.dev/site': 'a' } },
  ]) {
    const { name } = metadata;
    await kubectl.apply({ ...workload('StatefulSet', name, {}, {}, { volumeClaimTemplates }), metadata });
    await kubectl.ok(`rollout status statefulset/${name}`);
    t.is(await kubectl.ok(`get pvc -l app=${name} -o name`), `persistentvolumeclaim/data-${name}-0\n`);
  }
});

test("a workload that mounts a StatefulSet's claim gets that of its site, even if it was created first", async (t) => {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data-my-db-0' } }];
  await kubectl.apply(placement({ rollout: undefined }), workload('Deployment', 'dump', { volumes }));
  await kubectl.ok('wait deployment/dump--a --for=create');
  await kubectl.apply(
    workload('StatefulSet', 'my-db', {}, {}, { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec }] }),
  );
  const claimOf = ({ spec: { volumes: own } }: Pod) => own![0]!.persistentVolumeClaim!.claimName;
  const expected = SITES.map((site) => `${site} data-my-db--${site}-0`);
  t.deepEqual(
    await until(
      () => placed('dump', claimOf),
      (pods) => pods.join() === expected.join(),
    ),
    expected,
  );
});

test("a Service that selects a StatefulSet's pod by name gets each site's copy of it", async (t) => {
  for (const [name, pod, expected] of [
    ['first', 'my-db-0', SITES.map((site) => `my-db--${site}-0`)],
    ['one-site', 'my-db--a-0', ['my-db--a-0']],
  ] as const) {
    const selector = { 'statefulset.kubernetes.io/pod-name': pod };
    await kubectl.apply(core('Service', name, { selector, ports: [{ port: 80 }] }));
    const query = `get endpointslices -l kubernetes.io/service-name=${name} -o jsonpath={..targetRef.name}`;
    const targets = async () => (await kubectl.ok(query)).split(' ').sort().join();
    t.is(await until(targets, (names) => names === expected.join()), expected.join());
  }
});

test("a Job that was created before its StatefulSet gets the site's claim too", async (t) => {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data-late-0' } }];
  const template = templateOf('early', { volumes, restartPolicy: 'Never' });
  await kubectl.apply(objectOf('batch/v1')('Job', 'early', { template }));
  await kubectl.ok('wait job/early--a --for=create');
  await kubectl.apply(
    workload('StatefulSet', 'late', {}, {}, { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec }] }),
  );
  await kubectl.ok('wait job/early --for condition=Complete');
  t.is(await kubectl.ok('get job/early--a -o jsonpath={..claimName}'), 'data-late--a-0');
});
