/** `rehearse apply` judges each changed field. */
import test from 'ava';
import { applyStep } from '../../../chaos/rehearse/apply/apply-step.js';
import { describeField, findChangedFields } from '../../../chaos/rehearse/apply/changed-fields.js';
import { findCustomChanges } from '../../../chaos/rehearse/apply/custom-changes.js';
import { judgeCustomUpdate } from '../../../chaos/rehearse/apply/field-rules.js';
import { readOriginals } from '../../../chaos/rehearse/apply/read-originals.js';
import { reportLines } from '../../../chaos/rehearse/report/text-report.js';
import { deleteStep } from '../../../chaos/rehearse/steps.js';
import { setLastApplied } from '../../../schemas/apply/last-applied.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import { RehearsalThread, type RehearsalRequest } from '../../../simulator/rehearsal/rehearsal-thread.js';
import { anApp, anObject, type App, aVolume, inShop, selectorOf } from '../../harness/fixtures/rehearsal-manifests.js';
import { SettledCluster } from '../../harness/stage/settled-cluster.js';
import { stubClient } from '../../harness/stage/stub-client.js';

const thread = new RehearsalThread(new URL('../../../bundle/rehearsal-worker.js', import.meta.url));
test.after.always(() => thread.close());

const container = {
  ports: [{ name: 'http', containerPort: 8080 }],
  env: [{ name: 'MODE', valueFrom: { configMapKeyRef: { name: 'web', key: 'mode' } } }],
  readinessProbe: { httpGet: { port: 'http' } },
  livenessProbe: { httpGet: { port: 8080 } },
};
const web = (change: App['container'] = {}, app: App = {}) =>
  anApp('web', { replicas: 2, ...app, container: { ...container, ...change } });
const service = (port: object = {}, selector: object = { app: 'web' }, name = 'web') =>
  anObject('v1', 'Service', inShop(name), {
    spec: { selector, ports: [{ name: 'web', port: 80, targetPort: 8080, ...port }] },
  });
const config = (data: object = { mode: 'a' }) => anObject('v1', 'ConfigMap', inShop('web'), { data });
const ingress = (name = 'web', port: object = { name: 'web' }) =>
  anObject('networking.k8s.io/v1', 'Ingress', inShop('web'), { spec: { defaultBackend: { service: { name, port } } } });
const account = () => anObject('v1', 'ServiceAccount', inShop('web'));
const webhook = (failurePolicy: string) =>
  anObject(
    'admissionregistration.k8s.io/v1',
    'MutatingWebhookConfiguration',
    { name: 'injector' },
    {
      webhooks: [{ failurePolicy, rules: [{ apiGroups: [''], resources: ['pods'], operations: ['CREATE'] }] }],
    },
  );

function aShop(...others: KubeObject[]): SettledCluster {
  const cluster = new SettledCluster(3);
  cluster.run('web', [0, 1], { container });
  for (const object of [service(), config(), ingress(), account(), ...others])
    cluster.add(setLastApplied(object, object));
  return cluster;
}

function withPodLabels(object: KubeObject, labels: object): KubeObject {
  Object.assign(object['spec'].template.metadata.labels, labels);
  return object;
}

async function apply(
  objects: KubeObject[],
  cluster = aShop(),
  options: Partial<RehearsalRequest> = {},
): Promise<string> {
  const { source } = cluster;
  const question = applyStep(source, objects, 'It');
  return reportLines(await thread.rehearse({ copy: source.copy, question, seed: 1, ...options })).join(' ');
}

test.serial("a chart's new version label is safe, also for a strict pipeline", async (t) => {
  const objects = [withPodLabels(web(), { 'helm.sh/chart': 'web-2' }), service(), config(), ingress(), account()];
  for (const { metadata } of objects) metadata.labels = { 'helm.sh/chart': 'web-2' };
  t.regex(await apply(objects, aShop(), { isStrict: true }), /^It: no harm found\./);
});

test.serial('an untried change is named without its value, and makes a strict rehearsal unknown', async (t) => {
  const objects = [web({ image: 'app:2', args: ['hunter2'] }), config({ mode: 'hunter2' })];
  const text = await apply(objects);
  t.regex(text, /no harm found, with untried changes in 2 objects.*image \(app:2\).*args.*configmap.web: data.mode/);
  t.false(text.includes('hunter2'));
  t.regex(await apply(objects, aShop(), { isStrict: true }), /is unknown/);
});

test.serial('a change that cannot start is harm, also if no pod starts now', async (t) => {
  const tiny = { resources: { limits: { memory: '128m' } } };
  const jobTemplate = {
    spec: { template: anApp('a', { container: { ...tiny }, pod: { restartPolicy: 'Never' } })['spec'].template },
  };
  const cases: [KubeObject, RegExp][] = [
    [web(tiny), /rollout stuck.*memory limit 128m.*Warnings.*fractional byte value/],
    [web(tiny, { spec: { strategy: { type: 'Recreate' } } }), /stays down.*memory limit 128m/],
    [web({ image: 'App:2' }), /rollout stuck.*must be lowercase/],
    [web({ securityContext: { runAsNonRoot: true, runAsUser: 0 } }), /rollout stuck.*runAsNonRoot/],
    [
      web({ env: [{ name: 'MODE', valueFrom: { configMapKeyRef: { name: 'web', key: 'mod' } } }] }),
      /stuck.*has no key mod/,
    ],
    [config({ mod: 'a' }), /next pod of shop.deployment.web will not work: ConfigMap shop.web has no key mode/],
    [anApp('idle', { replicas: 0, container: tiny }), /next pod of shop.deployment.idle will not work/],
    [
      anObject('batch/v1', 'CronJob', inShop('a'), { spec: { schedule: '@daily', jobTemplate } }),
      /next pod of shop.cronjob.a/,
    ],
  ];
  for (const [object, expected] of cases) t.regex(await apply([object]), new RegExp(`do harm.*${expected.source}`));
});

test.serial('a probe that moves to an undeclared port fails, unless the program changes too', async (t) => {
  const moved = { httpGet: { port: 80 } };
  t.regex(await apply([web({ livenessProbe: moved })]), /stays down.*livenessProbe.*port 80.*restarted/);
  t.regex(await apply([web({ readinessProbe: moved })]), /rollout stuck.*readinessProbe.*never becomes ready/);
  t.regex(await apply([web({ readinessProbe: { httpGet: { port: 'htp' } } })]), /rollout stuck/);
  t.regex(await apply([web({ livenessProbe: moved, image: 'app:2' })]), /is unknown.*\[probe.shop.deployment.web\]/);
  t.regex(
    await apply([anApp('new', { container: { livenessProbe: moved } })]),
    /no harm found.*port 80, which it does not/,
  );
});

test.serial('a Service without a ready endpoint on its port is down', async (t) => {
  const moved = {
    args: ['9090'],
    ports: [{ name: 'http', containerPort: 9090 }],
    livenessProbe: { httpGet: { port: 9090 } },
  };
  const cases: [KubeObject[], RegExp][] = [
    [[service({}, { app: 'wbe' })], /stays down.*no pod matches its selector app=wbe/],
    [[service({ targetPort: 80 })], /stays down.*targetPort 80.TCP/],
    [[service({ targetPort: 'https' })], /stays down.*targetPort https/],
    [[service({ port: 81 })], /stays down.*port 80.TCP is removed/],
    [[web(moved)], /stays down.*targetPort 8080/],
    [[web(moved), service({ targetPort: 9090 })], /down for about 2\d s/],
    [[withPodLabels(web(), { v: '2' }), service({}, { app: 'web', v: '2' })], /down for about 2\d s/],
  ];
  for (const [objects, expected] of cases) t.regex(await apply(objects), new RegExp(`service.web +${expected.source}`));
  t.regex(await apply([web(moved), service({ targetPort: 'http' })]), /no harm found/);
  t.regex(await apply([web({ ports: [], readinessProbe: container.livenessProbe })]), /no harm found/);
  t.regex(await apply([service({}, { app: 'later' }, 'new')]), /is unknown.*\[service.shop.service.new\]/);
  const { source } = aShop();
  const deletion = await thread.rehearse({ copy: source.copy, question: deleteStep(source, ['svc/web']), seed: 1 });
  t.like(deletion.scenarios[0]!.outcomes, [{ workload: 'shop/service/web', effect: 'staysDown' }]);
});

test.serial('a rollout does not take down the Service of a label that the application sets', async (t) => {
  const cluster = aShop(service({}, { app: 'web', role: 'leader' }, 'leader'));
  const pod = cluster.objects.find(({ kind }) => kind === 'Pod')!;
  pod.metadata.labels = { ...pod.metadata.labels, role: 'leader' };
  t.regex(await apply([web({ image: 'app:2' })], cluster), /no harm found/);
});

test.serial('a broken backend of an Ingress and a used node port are harm', async (t) => {
  t.regex(await apply([ingress('wbe')]), /do harm.*Service wbe, which does not exist/);
  t.regex(await apply([service({ name: 'http' })]), /do harm.*port web of Service web/);
  const [first, second] = ['a', 'b'].map((name) => service({ nodePort: 30_080 }, undefined, name));
  for (const it of [first!, second!]) it['spec'].type = 'NodePort';
  t.regex(await apply([second!], aShop(first!)), /do harm.*nodePort 30080 is already allocated/);
});

test.serial('a label is unknown if a NetworkPolicy selects it, or if it configures a namespace', async (t) => {
  const spec = {
    podSelector: { matchLabels: { guarded: 'yes' } },
    ingress: [{ from: [{ podSelector: selectorOf('a') }] }],
  };
  const cluster = aShop(anObject('networking.k8s.io/v1', 'NetworkPolicy', inShop('guard'), { spec }));
  const namespace = (labels: object) => anObject('v1', 'Namespace', { name: 'shop', labels });
  t.regex(await apply([withPodLabels(web(), { guarded: 'yes' })], cluster), /is unknown.*network-policy.shop.guard/);
  t.regex(await apply([withPodLabels(web(), { other: 'yes' }), namespace({ team: 'a' })], cluster), /no harm found/);
  t.regex(await apply([namespace({ 'pod-security.kubernetes.io/enforce': 'restricted' })]), /is unknown/);
});

test.serial('an accepted doubt no longer counts, and hides neither other doubts nor harm', async (t) => {
  const secrets = ['a', 'ab'].map((name) => anObject('v1', 'Secret', inShop(name), { stringData: { user: 'x' } }));
  const accept = (objects: KubeObject[], ...accepted: string[]) => apply(objects, aShop(), { accepted });
  t.regex(await accept(secrets, 'secret/shop/a'), /is unknown.*\[secret.shop.ab\].*Accepted: +secret.shop.a /);
  t.regex(await accept(secrets, 'secret'), /no harm found, with 2 accepted doubts/);
  t.regex(await accept([...secrets, service({ port: 81 })], 'secret'), /do harm/);
  const env = [{ name: 'A', valueFrom: { secretKeyRef: { name: 'a', key: 'usr' } } }];
  t.regex(
    await accept([...secrets, web({ env })], 'secret'),
    /is unknown.*usr of Secret shop.a is not in its manifest/,
  );
});

test.serial('a webhook for new pods counts only where pods are added, and an optional one is untried', async (t) => {
  const [required, optional, restarted] = [aShop(webhook('Fail')), aShop(webhook('Ignore')), web({}, { cpu: 60 })];
  t.regex(await apply([web({}, { replicas: 1 })], required), /no harm found\./);
  t.regex(await apply([restarted], required), /is unknown.*\[webhook.injector\]/);
  t.regex(await apply([restarted], optional), /no harm found.*Not tried.*webhook.injector/);
  t.regex(await apply([restarted], optional, { isStrict: true, accepted: ['webhook/injector'] }), /no harm found/);
  for (const { kind, spec } of optional.objects)
    if (kind === 'Pod') spec.containers = [...spec.containers, { name: 'sidecar', image: 'proxy' }];
  t.regex(await apply([restarted], optional), /is unknown.*\[webhook.injector\]/);
});

test.serial('a field that Helm has set is removed if the manifest lacks it', async (t) => {
  const cluster = aShop();
  const { metadata } = cluster.objects.find(({ kind }) => kind === 'ConfigMap')!;
  const fieldsV1 = { 'f:data': { '.': {}, 'f:mode': {} }, 'f:metadata': { 'f:annotations': { '.': {} } } };
  const entry = { manager: 'helm', operation: 'Update', apiVersion: 'v1', fieldsType: 'FieldsV1', fieldsV1 };
  Object.assign(metadata, { annotations: { other: 'kept' }, managedFields: [entry] });
  t.regex(await apply([config()], cluster), /no harm found\./);
  t.regex(await apply([config({ mod: 'a' })], cluster), /do harm.*has no key mode/);
});

test.serial("a field that Flux or a server-side apply has set is removed too, but no controller's", async (t) => {
  const applyAfter = (manager: string, operation: string) => {
    const cluster = aShop();
    const entry = {
      manager,
      operation,
      apiVersion: 'v1',
      fieldsType: 'FieldsV1',
      fieldsV1: { 'f:data': { 'f:mode': {} } },
    };
    Object.assign(cluster.objects.find(({ kind }) => kind === 'ConfigMap')!.metadata, {
      annotations: {},
      managedFields: [entry],
    });
    return apply([config({ mod: 'a' })], cluster);
  };
  t.regex(await applyAfter('helm-controller', 'Update'), /has no key mode/);
  t.regex(await applyAfter('kubectl', 'Apply'), /has no key mode/);
  t.regex(await applyAfter('injector', 'Apply'), /no harm found/);
});

test("a custom resource's removed fields and selectable labels are named", (t) => {
  const aDatabase = (spec: object, labels = {}) =>
    anObject('example.com/v1', 'Database', { ...inShop('db'), labels }, { spec });
  const judge = (manifest: KubeObject, operation = 'Apply') => {
    const live = aDatabase({ size: 1, backup: { image: 'a' }, users: [{ name: 'a', role: 'b' }] }, { release: 'a' });
    const users = { 'k:{"name":"a"}': { '.': {}, 'f:name': {}, 'f:role': {} } };
    const fieldsV1 = { 'f:spec': { 'f:size': {}, 'f:backup': { 'f:image': {} }, 'f:users': users } };
    live.metadata.managedFields = [
      { manager: 'helm', operation, apiVersion: live.apiVersion, fieldsType: 'FieldsV1', fieldsV1 },
    ];
    const { untried, doubts } = judgeCustomUpdate(manifest, findCustomChanges(manifest, live));
    return `${untried.join(', ')}|${doubts.map(({ text }) => text).join()}`;
  };
  const whole = { size: 1, backup: { image: 'a' }, users: [{ name: 'a', role: 'b' }] };
  t.is(judge(aDatabase(whole, { release: 'a', 'helm.sh/chart': 'db-2' })), '|');
  t.is(judge(aDatabase(whole, { release: 'b' })), 'metadata.labels.release|');
  t.regex(judge(aDatabase({ size: 1, users: [{ name: 'a' }] })), /^\|.*backup.image \(removed\), spec.users\[\].role/);
  t.is(judge(aDatabase({ size: 1, users: whole.users }), 'Update'), 'spec.backup.image (removed, or a default)|');
  t.notRegex(judge(aDatabase({ ...whole, backup: { image: 'hunter2' } })), /hunter2/);
});

test.serial('an accepted blind spot hides no harm, and its missing pods are trusted to come', async (t) => {
  const tiny = { resources: { limits: { memory: '128m' } } };
  const pod = { schedulingGates: [{ name: 'example.com/quota' }] };
  t.regex(await apply([web({}, { pod })], aShop(), { accepted: ['gate'] }), /no harm found/);
  t.regex(await apply([web(tiny, { pod })], aShop(), { accepted: ['gate'] }), /do harm/);
  const cluster = aShop();
  for (const { kind, metadata } of cluster.objects) if (kind === 'Node') metadata.labels![SITE_LABEL] = 'shop';
  t.regex(await apply([web({}, { cpu: 9_000 })], cluster), /is unknown/);
  t.regex(await apply([web({}, { cpu: 9_000 })], cluster, { accepted: ['site'] }), /rollout stuck.*Insufficient cpu/);
});

test.serial('a Secret is validated, and a key that running pods use is missed in its manifest', async (t) => {
  const cluster = new SettledCluster(2);
  cluster.run('web', [0], {
    container: { env: [{ name: 'A', valueFrom: { secretKeyRef: { name: 'a', key: 'user' } } }] },
  });
  const applySecret = (rest: object) =>
    apply([anObject('v1', 'Secret', inShop('a'), rest)], cluster, { accepted: ['secret'] });
  t.regex(await applySecret({ stringData: { usr: 'x' } }), /is unknown.*\[secret-key.shop.a.user\]/);
  t.regex(await applySecret({ stringData: { user: 'x' } }), /no harm found/);
  t.regex(await applySecret({ type: 'kubernetes.io/tls' }), /no harm found/);
  t.regex(await applySecret({ stringData: { user: 'x', 'a b': 'x' } }), /do harm.*Secret shop.a is refused/);
});

test.serial('a label that pods lose is harm or a doubt if anything selects it', async (t) => {
  const applyWithout = (...others: KubeObject[]) => {
    const cluster = aShop(...others);
    const pods = cluster.objects.filter(({ kind }) => kind === 'Pod');
    for (const { metadata } of pods) metadata.labels = { app: 'web', tier: 'a' };
    pods[0]!.metadata.labels!['role'] = 'leader';
    const deployment = withPodLabels(cluster.objects.find(({ kind }) => kind === 'Deployment')!, { tier: 'a' });
    setLastApplied(deployment, withPodLabels(web(), { tier: 'a' }));
    return apply([withPodLabels(web(), { tier: 'b' })], cluster);
  };
  const labelSelector = { matchLabels: { tier: 'a' } };
  const hook = webhook('Ignore');
  hook['webhooks'][0].objectSelector = labelSelector;
  const podAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'a', labelSelector }] };
  t.regex(await applyWithout(), /no harm found/);
  t.regex(await applyWithout(service({}, { tier: 'a', role: 'leader' }, 'leader')), /service.leader +stays down/);
  t.regex(await applyWithout(hook), /is unknown.*selects a label.*\[webhook.injector\]/);
  t.regex(
    await applyWithout(anApp('near', { replicas: 0, pod: { affinity: { podAffinity } } })),
    /is unknown.*podAffinity of/,
  );
});

test.serial("a controller's label and a new order of variables are named", async (t) => {
  const proxied = service();
  proxied.metadata.labels = { 'service.kubernetes.io/service-proxy-name': 'other' };
  t.regex(await apply([proxied]), /Not tried.*service-proxy-name/);
  const [a, b] = [
    { name: 'A', value: '1' },
    { name: 'B', value: '$(A)' },
  ];
  const fields = findChangedFields({ env: [a, b] }, { env: [b, { ...a, value: '2' }] });
  t.deepEqual(fields.map(describeField), ['env', 'env[A].value']);
});

test.serial("a field that is left out gets its default, and others' annotations stay", async (t) => {
  t.regex(await apply([service({ targetPort: undefined })]), /stays down.*targetPort 80.TCP/);
  t.regex(await apply([web({ livenessProbe: { httpGet: {} as never } })]), /is refused.*port/);
  const cluster = aShop();
  const live = cluster.objects.find(({ kind }) => kind === 'Service')!;
  live.metadata.annotations = { other: 'kept' };
  Object.assign(live, setLastApplied(live, { ...service(), metadata: { ...inShop('web'), annotations: {} } }));
  t.regex(await apply([service()], cluster, { isStrict: true }), /no harm found\./);
});

test.serial('what nodes may refuse, and a mistyped Secret, are not safe with the Secrets accepted', async (t) => {
  const applyWeb = (object: KubeObject) => apply([object], aShop(), { accepted: ['secret'] });
  const twins = web();
  twins['spec'].template.spec.containers.push({ name: 'proxy', image: 'proxy', ports: [{ containerPort: 8080 }] });
  const sysctls = [{ name: 'net.core.somaxconn', value: '1' }];
  const resources = { requests: { 'ephemeral-storage': '0' }, limits: { 'ephemeral-storage': '100m' } };
  t.regex(await applyWeb(web({ resources })), /do harm.*is evicted/);
  t.regex(await applyWeb(twins), /is unknown.*two containers/);
  t.regex(await applyWeb(web({}, { pod: { securityContext: { sysctls } } })), /is unknown.*\[sysctl.net.core/);
  t.regex(await applyWeb(web({ envFrom: [{ secretRef: { name: 'lgoin' } }] })), /is unknown.*\[secret-name.shop.lgoin/);
  t.regex(await applyWeb(config({ mode: 'a'.repeat(300_000) })), /too large for `kubectl apply`/);
});

test.serial('what a Helm upgrade would delete or refuse is a doubt', async (t) => {
  const cluster = aShop();
  const release = { 'meta.helm.sh/release-name': 'web', 'meta.helm.sh/release-namespace': 'shop' };
  const [liveConfig, liveService] = ['ConfigMap', 'Service'].map(
    (it) => cluster.objects.find(({ kind }) => kind === it)!,
  );
  for (const { metadata } of [liveConfig!, liveService!]) metadata.annotations = { ...release };
  t.regex(await apply([config(), service()], cluster), /no harm found\./);
  t.regex(
    await apply([config()], cluster),
    /is unknown.*would delete shop.service.web.*\[release-loss.shop.service.web\]/,
  );
  t.regex(await apply([service()], cluster), /is unknown.*would delete.*: shop.configmap.web \[release.shop.web\]/);
  t.regex(await apply([config(), service(), account()], cluster), /is unknown.*would refuse.*serviceaccount.web/);
  const labels = { 'app.kubernetes.io/managed-by': 'Helm', 'app.kubernetes.io/instance': 'web' };
  const renamed = anObject('v1', 'ConfigMap', { ...inShop('renamed'), labels });
  t.regex(
    await apply([renamed], cluster),
    /is unknown.*would delete.*: shop.configmap.web.*would delete shop.service.web/,
  );
  liveService!.metadata.annotations!['helm.sh/resource-policy'] = 'keep';
  const entry = (manager: string, operation: string, fieldsV1: object) => ({
    manager,
    operation,
    apiVersion: 'v1',
    fieldsType: 'FieldsV1',
    fieldsV1,
  });
  liveConfig!.metadata.managedFields = [
    entry('helm', 'Apply', { 'f:data': { 'f:other': {} } }),
    entry('kubectl-edit', 'Update', { 'f:data': { 'f:mode': {} } }),
  ];
  t.regex(await apply([config({ mode: 'a', other: 'b' })], cluster), /no harm found/);
  t.regex(await apply([config({ mode: 'b' })], cluster), /is unknown.*--force-conflicts, because kubectl-edit/);
});

test.serial('accepting a release does not accept the loss of a claim, or of an object in use', async (t) => {
  const cluster = aShop(...aVolume('data', { hostPath: { path: '/a' } }));
  const release = { 'meta.helm.sh/release-name': 'web', 'meta.helm.sh/release-namespace': 'shop' };
  for (const { kind, metadata } of cluster.objects)
    if (['ConfigMap', 'Service', 'ServiceAccount', 'Ingress', 'Deployment', 'PersistentVolumeClaim'].includes(kind))
      metadata.annotations = { ...metadata.annotations, ...release };
  const report = await apply([web({}, { pod: { serviceAccountName: 'web' } }), ingress()], cluster, {
    accepted: ['release'],
  });
  t.regex(report, /is unknown.*delete shop.persistentvolumeclaim.data, with its data/);
  for (const kind of ['configmap', 'service', 'serviceaccount'])
    t.true(report.includes(`delete shop/${kind}/web, which the manifests still use [release-loss/`), kind);
});

test.serial('fewer replicas than the budget needs are harm, and a removed count is named', async (t) => {
  const budget = (spec: object) =>
    anObject('policy/v1', 'PodDisruptionBudget', inShop('web'), { spec: { selector: selectorOf('web'), ...spec } });
  const withoutCount = web();
  delete withoutCount['spec'].replicas;
  const report = await apply([withoutCount], aShop(budget({ minAvailable: 2 })));
  t.regex(report, /do harm.*fewer ready pods than its PodDisruptionBudget needs/);
  t.regex(report, /spec.replicas is removed, so it falls from 2 to 1/);
  t.regex(await apply([web({}, { replicas: 1 })], aShop(budget({ minAvailable: '100%' }))), /no harm found/);
});

test.serial('a client-side change of a list that repeats a merge key is a doubt', async (t) => {
  const both = service();
  both['spec'].ports.unshift({ name: 'quic', port: 80, protocol: 'UDP', targetPort: 8080 });
  t.regex(await apply([both]), /spec.ports of shop.service.web repeats a key.*\[merge.shop.service.web\]/);
  const twice = web({ env: [...container.env, { name: 'MODE', value: 'b' }] });
  t.regex(await apply([twice]), /is unknown.*env of shop.deployment.web repeats a key/);
});

test.serial("only Troupe's StatefulSet controller replaces an outdated pod that cannot start", async (t) => {
  const cluster = aShop();
  const [, broken] = cluster.run('db', [0, 1], { kind: 'StatefulSet' });
  const state = { waiting: { reason: 'ImagePullBackOff' } };
  broken!.status = { phase: 'Pending', containerStatuses: [{ name: 'app', state }] } as never;
  const repaired = anApp('db', { kind: 'StatefulSet', replicas: 2, container: { image: 'app:2' } });
  t.regex(await apply([repaired], cluster), /do harm.*waits until its pod db-1 is ready or deleted/);
  t.notRegex(await apply([{ ...repaired, spec: { ...repaired['spec'], replicas: 1 } }], cluster), /waits until/);
  const copy = { ...cluster.source.copy, isTroupe: true };
  t.regex(await apply([repaired], cluster, { copy }), /^It: no harm found/);
});

test.serial('a pod that moves needs its unpulled image and its host path on the new node', async (t) => {
  async function drain(nodes: number[]): Promise<string> {
    const cluster = new SettledCluster(2);
    const volumes = [{ name: 'a', hostPath: { path: '/a', type: 'Directory' as const } }];
    cluster.run('web', nodes, { container: { imagePullPolicy: 'Never' }, pod: { volumes } });
    const question = { action: 'drain', title: 'It', nodes: ['n0'] } as const;
    return reportLines(await thread.rehearse({ copy: cluster.source.copy, question, seed: 1 })).join(' ');
  }
  t.regex(await drain([0, 1]), /^It: no harm found/);
  t.regex(await drain([0, 0]), /\[image.shop.deployment.web\].*\[host-path.shop.deployment.web\]/);
});

test.serial('a Service that needs certain pods is a doubt for the steps that move them', async (t) => {
  const member = { 'statefulset.kubernetes.io/pod-name': 'db-0' };
  const local = service({}, { app: 'web' }, 'local');
  local['spec'].internalTrafficPolicy = 'Local';
  const cluster = aShop(service({}, member, 'first'), local);
  const [first] = cluster.run('db', [2, 1], { kind: 'StatefulSet' });
  first!.metadata.labels = { ...first!.metadata.labels, ...member };
  async function doubtsOf(question: RehearsalRequest['question']): Promise<string[]> {
    const { namedDoubts } = await thread.rehearse({ copy: cluster.source.copy, question, seed: 1 });
    return namedDoubts.map(({ name }) => name);
  }
  const [ofMember, ofLocal] = ['service/shop/service/first', 'service/shop/service/local'];
  t.deepEqual(await doubtsOf({ action: 'drain', title: 'It', nodes: ['n2'] }), [ofMember]);
  t.deepEqual(await doubtsOf({ action: 'lose', title: 'It', nodes: ['n1'] }), [ofLocal]);
  t.deepEqual(await doubtsOf({ action: 'weakest', failures: 1 }), [ofMember, ofLocal]);
  t.deepEqual(await doubtsOf(applyStep(cluster.source, [web({ image: 'app:2' })], 'It')), [ofLocal]);
  t.deepEqual(await doubtsOf(applyStep(cluster.source, [web({}, { replicas: 1 })], 'It')), [ofLocal]);
  t.deepEqual(await doubtsOf(deleteStep(cluster.source, ['pod/db-0'])), [ofMember]);
  cluster.add(service({}, {}, 'unread'));
  t.deepEqual(await doubtsOf(deleteStep(cluster.source, ['pod/db-1'])), ['service/shop/service/unread']);
});

test.serial("a deleted ConfigMap that pods need is harm, and another's deletion of a claim is not", async (t) => {
  const [volume, claim] = aVolume('old', { hostPath: { path: '/a' } });
  Object.assign(claim!.metadata, {
    deletionTimestamp: '2031-05-01T23:00:00Z',
    finalizers: ['kubernetes.io/pvc-protection'],
  });
  const cluster = aShop(volume!, claim!);
  t.regex(await apply([config({ mode: 'b' })], cluster), /no harm found/);
  const { source } = cluster;
  const question = deleteStep(source, ['cm/web']);
  const { scenarios } = await thread.rehearse({ copy: source.copy, question, seed: 1, accepted: ['object'] });
  t.deepEqual(scenarios[0]!.problems, [
    'the next pod of shop/deployment/web will not work: ConfigMap shop/web does not exist',
  ]);
});

test.serial('an allowed downtime covers only a workload that returns', async (t) => {
  const [recreate, options] = [{ spec: { strategy: { type: 'Recreate' } } }, { mayRestart: ['shop/deployment/web'] }];
  t.regex(await apply([web({ image: 'app:2' }, recreate)]), /do harm/);
  t.regex(
    await apply([web({ image: 'app:2' }, recreate)], aShop(), options),
    /no other harm found, with 1 allowed outage.*down for/,
  );
  t.regex(await apply([web({ image: 'App:2' }, recreate)], aShop(), options), /do harm/);
  t.regex(
    await apply([web({ image: 'app:2' }, { ...recreate, cpu: 4_000, replicas: 4 })], aShop(), options),
    /do harm/,
  );
});

test.serial("an Ingress's unknown class is a doubt, and a dropped rule is named", async (t) => {
  const routed = (host: string, ingressClassName = 'nginx') => {
    const paths = [{ path: '/', pathType: 'Prefix', backend: ingress()['spec'].defaultBackend }];
    return anObject('networking.k8s.io/v1', 'Ingress', inShop('site'), {
      spec: { ingressClassName, rules: [{ host, http: { paths } }] },
    });
  };
  const cluster = aShop(routed('a.test'), anObject('networking.k8s.io/v1', 'IngressClass', { name: 'other' }));
  t.regex(await apply([routed('a.test', 'ngnix')], cluster), /is unknown.*IngressClass ngnix/);
  t.regex(await apply([routed('b.test', 'other')], cluster), /no harm found.*no longer has a rule for a.test\//);
});

test("a live object gets the kind that the items of Kubernetes' lists lack", async (t) => {
  const client = stubClient(() => ({ metadata: {}, items: [{ metadata: inShop('web') }] }));
  const { originals } = await readOriginals(client, [config()], 'shop');
  t.like(originals.get('configmaps shop/web'), { apiVersion: 'v1', kind: 'ConfigMap' });
});
