/** `troupe chaos rehearse` against a real Troupe process, with the read-only role of the manual. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { formatCopy, readCopy } from '../../../chaos/rehearse/copy-file.js';
import { takeCopy } from '../../../chaos/rehearse/take-copy.js';
import { ClusterClient } from '../../../client/cluster-client.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { readSettings } from '../../../schemas/encoding/yaml/read-settings.js';
import { waitFor } from '../../harness/deadlines.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { root } from '../../harness/source-rules.js';
import { removeTroupe, runTroupe, startTroupe, type TroupeProcess } from '../../harness/cluster/troupe-process.js';
import { anApp, anObject, type App, aVolume, inShop } from '../../harness/fixtures/rehearsal-manifests.js';
import { runRehearse } from '../../harness/cluster/run-rehearse.js';

const SECRET = 'planted-secret';
const [RBAC, READER] = ['rbac.authorization.k8s.io/v1', 'system:serviceaccount:shop:default'];
const directory = mkdtempSync(path.join(tmpdir(), 'troupe-rehearsal-'));
const file = (name: string) => path.join(directory, name);
const asReader = (...args: string[]) => runRehearse(...args, '--kubeconfig', file('reader'));
let troupe: TroupeProcess;

const app: App = {
  container: {
    command: ['serve', SECRET],
    args: [SECRET],
    env: [{ name: 'PASSWORD', value: SECRET }],
    envFrom: [{ configMapRef: { name: 'settings' } }, { secretRef: { name: 'login' } }],
    lifecycle: { preStop: { exec: { command: [SECRET] } } },
    livenessProbe: { initialDelaySeconds: 3_600, httpGet: { port: 80, httpHeaders: [{ name: 'A', value: SECRET }] } },
  },
};
const inline = { volumes: [{ name: 'a', flexVolume: { driver: 'a/b', options: { password: SECRET } } }] };
const csi = { driver: 'example.com', volumeHandle: SECRET, volumeAttributes: { password: SECRET } };
const items = [
  anObject('v1', 'Namespace', { name: 'shop' }),
  anObject('v1', 'ConfigMap', inShop('settings'), { data: { a: SECRET } }),
  anObject('v1', 'Secret', inShop('login'), { stringData: { a: SECRET } }),
  anObject('storage.k8s.io/v1', 'StorageClass', { name: 'a' }, { provisioner: 'a', parameters: { a: SECRET } }),
  ...aVolume('data', { csi, mountOptions: [SECRET] }),
  anObject('v1', 'Service', inShop('web'), { spec: { selector: { app: 'web' }, ports: [{ port: 80 }] } }),
  anApp('web', app),
  anApp('db', { ...app, kind: 'StatefulSet' }),
  anApp('agent', { ...app, kind: 'DaemonSet' }),
  anApp('idle', { replicas: 0, pod: inline }),
].map((item) => ({ ...item, metadata: { ...item.metadata, annotations: { note: SECRET } } }));

function write(name: string, value: object): string {
  writeFileSync(file(name), JSON.stringify(value));
  return file(name);
}

test.before(async () => {
  const rules = [{ level: 'Metadata', users: [READER] }];
  const flags = ['--audit-policy', write('policy.json', { apiVersion: 'audit.k8s.io/v1', kind: 'Policy', rules })];
  troupe = await startTroupe(undefined, { nodes: 3, flags });
  const api = rawApi(troupe.kubeconfig);
  const grant = { roleRef: { kind: 'ClusterRole', name: 'rehearsal' }, subjects: [{ kind: 'User', name: READER }] };
  const files = [
    path.join(root, 'deploy', 'examples', 'rehearsal-role.yaml'),
    write('binding.json', anObject(RBAC, 'ClusterRoleBinding', { name: 'rehearsal' }, grant)),
    write('app.json', { apiVersion: 'v1', kind: 'List', items }),
  ];
  await runTroupe(['k', '--kubeconfig', troupe.kubeconfig, 'apply', ...files.flatMap((name) => ['-f', name])]);
  const shop = '/api/v1/namespaces/shop';
  for (const name of ['deployments/web', 'statefulsets/db', 'daemonsets/agent'])
    await waitFor(async () => {
      const { status } = (await api('GET', `/apis/apps/v1/namespaces/shop/${name}`)).body;
      return status?.readyReplicas === 1 || status?.numberReady === 3;
    });
  const status = { message: SECRET, conditions: [{ type: 'Note', status: 'True', message: SECRET }] };
  const headers = { 'content-type': 'application/strategic-merge-patch+json' };
  const patched = await api('PATCH', `${shop}/pods/db-0/status`, JSON.stringify({ status }), { headers });
  if (patched.body.kind !== 'Pod') throw new Error(patched.body.message);
  const { token } = (await api('POST', `${shop}/serviceaccounts/default/token`, '{"spec":{}}')).body.status;
  const config = readSettings(readFileSync(troupe.kubeconfig)) as { users: { name: string }[] };
  write('reader', { ...config, users: config.users.map(({ name }) => ({ name, user: { token } })) });
});

test.after.always(async () => {
  if (troupe) await removeTroupe(troupe);
  rmSync(directory, { recursive: true });
});

test.serial('a saved copy has none of the planted secrets', async (t) => {
  t.like(await asReader('save', file('copy')), { code: 0 });
  const text = readFileSync(file('copy'), 'utf8');
  t.true(text.includes('db-0'));
  t.false(text.includes(SECRET) || text.includes(btoa(SECRET)));
});

test.serial('a rehearsal only lists, never requests Secrets, and finds no harm in unchanged manifests', async (t) => {
  const whole = await asReader('apply', '-f', file('app.json'), '-o', 'json');
  t.deepEqual(
    [whole.code, JSON.parse(whole.stdout).doubts],
    [2, ['Secret shop/login is not compared, because a rehearsal reads no Secret']],
  );
  const accepted = await asReader('apply', '-f', file('app.json'), '--strict', '--accept', 'secret,webhook/a');
  t.is(accepted.code, 0, accepted.stdout);
  t.regex(accepted.stderr, /--accept webhook.a matches no doubt/);
  // A new label sends the workloads through the simulation, in which their templates must count as unchanged.
  const others = items
    .filter(({ kind }) => kind !== 'Secret')
    .map((it) => (it.apiVersion === 'apps/v1' ? { ...it, metadata: { ...it.metadata, labels: { a: 'b' } } } : it));
  const { code, stdout, stderr } = await asReader(
    'apply',
    '-f',
    write('others.json', { apiVersion: 'v1', kind: 'List', items: others }),
  );
  t.is(code, 0, stdout + stderr);
  const readLog = () => readFileSync(path.join(troupe.dataDirectory, 'audit.log'), 'utf8');
  const client = await ClusterClient.connect({ kubeconfig: file('reader') });
  await client.get('/api/v1/namespaces/last/pods').finally(() => client.close());
  await waitFor(() => readLog().includes('/last/pods'));
  t.deepEqual(new Set(readLog().match(/(?<="verb":")\w+/g)), new Set(['list']));
  t.notRegex(readLog(), /secrets/);
});

test.serial('a saved copy repeats exactly in another process, also with a BOM and CRLF', async (t) => {
  const indented = JSON.stringify(JSON.parse(readFileSync(file('copy'), 'utf8')), undefined, 1);
  writeFileSync(file('windows'), `\ufeff${indented.replaceAll('\n', '\r\n')}`);
  const ask = (name: string) => runRehearse('weakest', '--from', file(name), '--seed', '7', '-o', 'json');
  const first = await ask('copy');
  t.is(first.code, 1, first.stderr);
  t.like(JSON.parse(first.stdout), { weaknesses: [{ result: 'down' }, { result: 'down' }, { result: 'survives' }] });
  t.deepEqual(await ask('windows'), first);
});

test.serial('a damaged file and a cluster past the limit are refused with their cause', (t) => {
  const [text, copy] = [readFileSync(file('copy'), 'utf8'), readCopy(file('copy'))];
  for (const [content, message] of [
    ['', /is not JSON/],
    [text.slice(0, -9), /is truncated/],
    ['null', /does not have the format/],
    [text.replace('db-0', 'db-1'), /checksum does not match/],
    [formatCopy({ ...copy, objects: { pods: Array(15_001).fill({}) } }), /more than 15,000 pods/],
  ] as const) {
    writeFileSync(file('damaged'), content);
    t.throws(() => readCopy(file('damaged')), { message });
  }
});

test.serial('wrong arguments exit with 2, which is not the code for harm', async (t) => {
  const from = ['--from', file('copy')];
  const stderr = 'troupe: cannot rehearse: node absent does not exist\n';
  t.like(await runRehearse('drain', 'absent', ...from), { code: 2, stderr });
  t.regex((await runRehearse('lose', '-l', 'a', '-l', 'b', ...from)).stderr, /only once/);
  t.regex((await runRehearse('weakest', '--accept', 'secrets', ...from)).stderr, /begins with one of: secret,/);
  t.like(await runRehearse('weakest', '--failures', '3', ...from), { code: 2 });
  t.regex((await runRehearse('weakest', '-n', 'absent', ...from)).stderr, /cannot rehearse: absent has no workload/);
});

test.serial('an output file that would replace an input, or cannot be written, is refused at once', async (t) => {
  const before = readFileSync(file('copy'));
  for (const [html, cause] of [
    [file('copy'), 'another argument names the same file'],
    [file('absent/a'), 'its directory does not exist'],
    ['-', 'it is not a regular file'],
  ] as const) {
    const stderr = `troupe: cannot rehearse: failed to write ${html}: ${cause}\n`;
    t.like(await runRehearse('weakest', '--from', file('copy'), '--html', html), { code: 2, stderr });
  }
  t.deepEqual(readFileSync(file('copy')), before);
});

test.serial('a copy has the time of the given clock, and finds policies in an older cluster', async (t) => {
  const [clock, policies] = [new SystemClock(), 'validatingadmissionpolicies'];
  clock.now = () => Date.UTC(2999, 0);
  const client = await ClusterClient.connect({ kubeconfig: troupe.kubeconfig });
  const json = client.json.bind(client);
  client.json = (method, where, call) =>
    where.endsWith(`/v1beta1/${policies}`)
      ? Promise.resolve({ metadata: {}, items: [{ metadata: { name: 'a', creationTimestamp: '' } }] } as never)
      : json(method, /admissionpolicies$|^\/apis?$/.test(where) ? '/apis/absent/v1/things' : where, call);
  const { takenAt, objects } = await takeCopy(client, clock).finally(() => client.close());
  t.deepEqual([takenAt, objects[`${policies}.admissionregistration.k8s.io`]!.length], ['2999-01-01T00:00:00Z', 1]);
});

test.serial('the patch of a rehearsed fix removes the weakness from the real cluster', async (t) => {
  const k = troupe.kubectl.in('default');
  const single = anApp('single');
  await k.apply({ ...single, metadata: { name: 'single' } });
  await k.ok('rollout status deployment/single');
  const search = async () => JSON.parse((await asReader('weakest', '-n', 'default', '-o', 'json')).stdout);
  const [{ patch }] = (await search()).weaknesses;
  await k.ok(['patch', 'deployment/single', '--patch', JSON.stringify(patch)]);
  await k.ok('rollout status deployment/single');
  t.like(await search(), { verdict: 'safe' });
});

test.serial('a custom resource is compared without its defaults, and an unserved type is refused', async (t) => {
  const rule = { type: 'object', properties: { path: { type: 'string' }, port: { type: 'integer', default: 80 } } };
  const schema = { openAPIV3Schema: { type: 'object', properties: { rules: { type: 'array', items: rule } } } };
  const versions = [{ name: 'v1', served: true, storage: true, schema }];
  const spec = { group: 'example.com', scope: 'Namespaced', names: { kind: 'Route', plural: 'routes' }, versions };
  const route = (path: string, version = 'v1') =>
    anObject(`example.com/${version}`, 'Route', inShop('a'), { rules: [{ path }] });
  await troupe.kubectl.apply(
    anObject('apiextensions.k8s.io/v1', 'CustomResourceDefinition', { name: 'routes.example.com' }, { spec }),
  );
  await troupe.kubectl.ok('wait --for=condition=Established crd/routes.example.com');
  await troupe.kubectl.apply(route('/'));
  const ask = (object: object) =>
    runRehearse('apply', '-f', write('route.json', object), '--kubeconfig', troupe.kubeconfig);
  t.like(await ask(route('/')), { code: 0 });
  t.regex((await ask(route('/a'))).stdout, /is unknown.*Route shop.a is not simulated .changed: rules/s);
  t.regex((await ask(route('/', 'v2'))).stdout, /do harm.*has no Route in example.com.v2/s);
  t.regex((await asReader('apply', '-f', write('route.json', route('/')))).stdout, /is unknown.*was not read/s);
});

test.serial('a Helm upgrade that drops a Role, a custom resource or a used Secret names it', async (t) => {
  const ofRelease = (name: string) => ({
    ...inShop(name),
    labels: { 'app.kubernetes.io/managed-by': 'Helm' },
    annotations: { 'meta.helm.sh/release-name': 'mail', 'meta.helm.sh/release-namespace': 'shop' },
  });
  const container = { envFrom: [{ secretRef: { name: 'login' } }] };
  const workload = { ...anApp('mail', { replicas: 0, container }), metadata: ofRelease('mail') };
  const role = anObject(RBAC, 'Role', ofRelease('mail'));
  const route = anObject('example.com/v1', 'Route', ofRelease('mail'));
  for (const object of [workload, role, route]) await troupe.kubectl.apply(object);
  async function doubtsOf(items: object[], ...flags: string[]): Promise<string[]> {
    const manifests = write('mail.json', { apiVersion: 'v1', kind: 'List', items });
    return JSON.parse((await runRehearse('apply', '-f', manifests, '-o', 'json', ...flags)).stdout).doubts;
  }
  const admin = ['--kubeconfig', troupe.kubeconfig];
  t.deepEqual(await doubtsOf([workload, role, route], ...admin, '--accept', 'release-secret'), []);
  const [dropped, secret] = await doubtsOf([workload], ...admin, '--accept', 'secret');
  t.regex(dropped!, /would delete .*shop.role.mail/);
  t.regex(dropped!, /would delete .*shop.route.mail/);
  t.regex(secret!, /^Secret shop.login is in use and not in the manifests/);
  t.deepEqual(await doubtsOf([workload, role], '--kubeconfig', file('reader'), '--accept', 'release-secret'), [
    'a Helm upgrade may delete objects of types that could not be listed: routes.example.com',
  ]);
  await asReader('save', file('mail-copy'));
  t.regex((await doubtsOf([workload], '--from', file('mail-copy'))).join(), /types that a saved copy lacks/);
});

test.serial('a lost node shows a key that was removed earlier, and endpoints that stay behind', async (t) => {
  const { kubectl } = troupe;
  const inMail = (name: string) => ({ namespace: 'mail', name });
  const env = [{ name: 'A', valueFrom: { configMapKeyRef: { name: 'settings', key: 'a' } } }];
  await kubectl.apply(anObject('v1', 'Namespace', { name: 'mail' }));
  await kubectl.apply(anObject('v1', 'ConfigMap', inMail('settings'), { data: { a: SECRET } }));
  await kubectl.apply({ ...anApp('relay', { container: { env } }), metadata: inMail('relay') });
  await kubectl.ok('rollout status -n mail deployment/relay');
  await kubectl.apply(anObject('v1', 'ConfigMap', inMail('settings'), { data: { b: SECRET } }));
  const [pod] = (await rawApi(troupe.kubeconfig)('GET', '/api/v1/namespaces/mail/pods')).body.items;
  const labels = { 'kubernetes.io/service-name': 'manual' };
  const slice = { addressType: 'IPv4', endpoints: [{ addresses: [pod.status.podIP] }] };
  await kubectl.apply(anObject('v1', 'Service', inMail('manual'), { spec: { ports: [{ port: 80 }] } }));
  await kubectl.apply(anObject('discovery.k8s.io/v1', 'EndpointSlice', { ...inMail('manual'), labels }, slice));
  const { stdout } = await asReader('lose', pod.spec.nodeName);
  t.regex(stdout, /ConfigMap mail.settings has no key a/);
  t.regex(stdout, /Service mail.manual has no selector.*\[service.mail.service.manual\]/);
});

test.serial('a type that may not be listed is named, and makes the result unknown', async (t) => {
  const [api, where] = [rawApi(troupe.kubeconfig), `/apis/${RBAC}/clusterroles/rehearsal`];
  await api('PUT', where, JSON.stringify((await api('GET', where)).body).replaceAll('"limitranges",', ''));
  const partial = await asReader('delete', '-n', 'shop', 'serviceaccount/default');
  t.is(partial.code, 2);
  t.regex(partial.stdout, /could not be listed: limitranges/);
  await api('DELETE', where);
  t.regex((await asReader('weakest')).stderr, /failed to list nodes: .*rehearsal-role\.yaml has the permissions/);
});
