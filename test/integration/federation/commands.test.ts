/** A single-process hub and one member, through the real commands and kubectl. The tests build on each other. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import ava from 'ava';
import { until, waitFor } from '../../harness/deadlines.js';
import { findKubectl } from '../../harness/programs/kubectl.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import {
  removeTroupe,
  runTroupe,
  startTroupe,
  troupeEntryPoint,
  type TroupeProcess,
} from '../../harness/cluster/troupe-process.js';

const kubectl = findKubectl();
const test = (
  kubectl.binary === undefined ? (title: string) => ava.skip(`${title} (${kubectl.why})`, () => {}) : ava.serial
) as typeof ava.serial;

let hub: TroupeProcess;
let eu: TroupeProcess;

ava.before(async () => {
  if (kubectl.binary === undefined) return;
  [hub, eu] = await Promise.all([startTroupe(undefined), startTroupe(undefined)]);
});
ava.after.always(() => Promise.all([hub, eu].map((one) => one && removeTroupe(one))));

const federation = (on: TroupeProcess, ...args: string[]) =>
  runTroupe(['federation', ...args, '--kubeconfig', on.kubeconfig]);
const failure = (on: TroupeProcess, ...args: string[]) =>
  federation(on, ...args).then(
    ({ stdout }) => `succeeded: ${stdout}`,
    (error: { stderr: string }) => error.stderr,
  );
const newToken = async (...flags: string[]) =>
  (await federation(hub, 'token', ...flags)).stdout.trim().split(' ').at(-1)!;
const health = () =>
  hub.kubectl.ok([
    '-n',
    'troupe-federation',
    'get',
    'clusterprofile',
    'eu',
    '-o',
    'jsonpath={.status.conditions[*].status}',
  ]);
const throughHub = (line: string) => ['--server', `${hub.url}/clusters/eu`, ...line.split(' ')];

const labels = { app: 'web' };
const web = (image: string) => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: 'web', namespace: 'shop' },
  spec: {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: 'web', image, ports: [{ containerPort: 80 }] }] } },
  },
});
const imageInMember = async () =>
  (await eu.kubectl.run('get -n shop deployment/web -o jsonpath={..containers[0].image}')).stdout;

let usedToken: string;

test('a cluster joins with one line, and the hub holds only its public key', async (t) => {
  t.regex(await failure(eu, 'status'), /neither a hub nor a member/);
  t.regex(await failure(hub, 'token', '--label', 'region'), /invalid --label "region": use KEY=VALUE/);
  usedToken = await newToken('--name', 'eu', '--label', 'region=eu');
  t.regex(await failure(hub, 'join', usedToken), /is the hub itself/);
  t.regex(await failure(eu, 'join', usedToken, '--name', 'us'), /the token is for the member eu, not for us/);
  for (const flags of [
    ['--cluster-role', 'view'],
    ['--cluster-role', 'cluster-admin'],
  ])
    t.regex((await federation(eu, 'join', usedToken, ...flags)).stderr, /Joined as eu\.$/m, 'it can be repeated');
  t.regex(await failure(eu, 'status', '--context', 'us'), /has no context "us"/);
  await until(health, (statuses) => statuses === 'True True');
  t.regex((await federation(hub, 'status')).stdout, /^eu +Ready +\S+ +v1\.\S+ +0\/0 +\d+ +region=eu$/m);
  const { data } = await eu.kubectl.get('secret membership -n troupe-federation-agent');
  const { seed } = JSON.parse(atob(data.record));
  const stored = await hub.kubectl.get('secrets,clusterprofiles -A');
  t.false(
    stored.items.some((item: typeof stored) => (JSON.stringify(item) + atob(item.data?.record ?? '')).includes(seed)),
  );
});

test('a federated namespace runs in the member, and its pods, logs and exec are served by the hub', async (t) => {
  const namespace = {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name: 'shop', labels: { 'troupe.dev/federated': 'true' } },
  };
  const placement = {
    apiVersion: 'troupe.dev/v1',
    kind: 'Placement',
    metadata: { name: 'default', namespace: 'shop' },
    spec: { replicas: 'Divide' },
  };
  await hub.kubectl.apply(namespace, placement, web('web:1'));
  const shop = hub.kubectl.in('shop');
  await shop.ok('rollout status deployment/web --timeout=60s');
  const [, pod] = /^(web-\S+) +1\/1 +Running .* eu$/m.exec(await shop.ok('get pods'))!;
  t.is(await shop.ok(`exec ${pod} -- hostname`), `${pod}\n`);
  t.regex(await shop.ok('logs deployment/web'), /\S/);
  t.regex(await shop.fails('get pod absent'), /NotFound/);
  await shop.ok(`delete pod ${pod} --timeout=60s`);
  await shop.ok('rollout status deployment/web --timeout=60s');
});

test('/clusters/NAME passes on writes, watches, exec over both protocols, and port-forward', async (t) => {
  const watch = hub.kubectl.start(throughHub('get configmaps --watch'));
  t.teardown(() => watch.stop());
  await hub.kubectl.ok(throughHub('create configmap proxied'));
  await watch.prints(/^proxied /m);
  await hub.kubectl.ok(throughHub('-n shop rollout status deployment/web --timeout=60s'));
  for (const KUBECTL_REMOTE_COMMAND_WEBSOCKETS of ['true', 'false'])
    t.is(
      await hub.kubectl.ok(throughHub('-n shop exec deployment/web -- echo hi'), {
        env: { KUBECTL_REMOTE_COMMAND_WEBSOCKETS },
      }),
      'hi\n',
    );
  const forward = hub.kubectl.start(throughHub('-n shop port-forward deployment/web :80'));
  t.teardown(() => forward.stop());
  const [, port] = await forward.prints(/127\.0\.0\.1:(\d+)/);
  t.regex(await (await fetch(`http://127.0.0.1:${port}`)).text(), /web-/);
  t.regex(await hub.kubectl.fails('get --raw /clusters/us/version'), /"us" not found/);
});

test("a hub user needs a permission at the hub and in the member, and never gets a local user's", async (t) => {
  const asJane = (line: string) => ['--server', hub.url, '--token', token, ...line.split(' ')];
  await hub.kubectl.ok('create serviceaccount jane');
  const token = (await hub.kubectl.ok('create token jane')).trim();
  const kubeconfig = `${hub.dataDirectory}/jane.kubeconfig`;
  const { clusters } = JSON.parse(await hub.kubectl.ok('config view --raw -o json'));
  await hub.kubectl.ok([
    '--kubeconfig',
    kubeconfig,
    'config',
    'set',
    'clusters.hub.certificate-authority-data',
    clusters[0].cluster['certificate-authority-data'],
  ]);
  const jane = (line: string) => ['--kubeconfig', kubeconfig, '--cluster', 'hub', ...asJane(line)];
  const configMaps = 'get --raw /clusters/eu/api/v1/namespaces/default/configmaps';
  t.regex(await hub.kubectl.fails(jane(configMaps)), /cannot get resource "clusterprofiles\/proxy"/);
  const rules = [
    { apiGroups: ['multicluster.x-k8s.io'], resources: ['clusterprofiles/proxy'], resourceNames: ['eu'], verbs: ['*'] },
  ];
  await hub.kubectl.apply({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'Role',
    metadata: { name: 'eu', namespace: 'troupe-federation' },
    rules,
  });
  await hub.kubectl.ok('-n troupe-federation create rolebinding jane --role eu --serviceaccount default:jane');
  await eu.kubectl.ok(
    'create clusterrolebinding namesake --clusterrole cluster-admin --serviceaccount default:jane --group system:serviceaccounts',
  );
  t.regex(
    await hub.kubectl.fails(jane(configMaps)),
    /User "federation:system:serviceaccount:default:jane" cannot list/,
  );
  t.regex(await hub.kubectl.fails(jane(`--as admin --as-group system:masters ${configMaps}`)), /cannot impersonate/);
  await eu.kubectl.ok(
    'create rolebinding jane --clusterrole view --user federation:system:serviceaccount:default:jane',
  );
  t.regex(await hub.kubectl.ok(jane(configMaps)), /proxied/);
  await hub.kubectl.ok('-n shop create rolebinding jane --clusterrole view --serviceaccount default:jane');
  await until(
    () => eu.kubectl.run('-n shop get rolebinding jane'),
    ({ code }) => code === 0,
  );
  t.regex(await hub.kubectl.fails(jane('get --raw /api/v1/namespaces/shop/pods')), /member eu: .*cannot list/);
});

test("a namespace's administrator at the hub reaches nothing outside it in a member", async (t) => {
  await hub.kubectl.apply({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'Role',
    metadata: { name: 'all', namespace: 'shop' },
    rules: [{ apiGroups: ['*'], resources: ['*'], verbs: ['*'] }],
  });
  await hub.kubectl.ok('-n shop create rolebinding owner --role all --user owner');
  const asOwner = (method: string, path: string, body: object) =>
    rawApi(hub.kubeconfig)(method, path, JSON.stringify(body), { headers: { 'impersonate-user': 'owner' } });
  const planted = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'planted', namespace: 'kube-system' } };
  const work = {
    apiVersion: 'multicluster.x-k8s.io/v1alpha1',
    kind: 'Work',
    metadata: { name: 'planted' },
    spec: { workload: { manifests: [planted] } },
  };
  const works = (namespace: string) => `/apis/${work.apiVersion}/namespaces/${namespace}/works`;
  t.is((await asOwner('POST', works('troupe-member-eu'), work)).status, 403);
  t.is((await asOwner('POST', works('shop'), work)).status, 201);
  const place = async (spec: object) => {
    const placement = { apiVersion: 'troupe.dev/v1', kind: 'Placement', metadata: { name: 'wide' }, spec };
    return (await asOwner('POST', '/apis/troupe.dev/v1/namespaces/shop/placements', placement)).body.message;
  };
  const moved = { target: { kind: 'ConfigMap' }, patch: { metadata: { namespace: 'kube-system' } } };
  t.regex(await place({ overrides: [moved] }), /metadata.namespace: Forbidden/);
  t.regex(await place({ clusterResources: [{ kind: 'ClusterRoleBinding', name: 'any' }] }), /"federate"/);
  await hub.kubectl.ok('-n shop create configmap later');
  await until(
    () => eu.kubectl.run('-n shop get configmap later'),
    ({ code }) => code === 0,
  );
  t.regex(await eu.kubectl.fails('-n kube-system get configmap planted'), /NotFound/);
});

test('drift is repaired while the hub is down, and changes follow when it is back', async (t) => {
  await hub.crash(async () => {
    await eu.crash();
    await eu.kubectl.ok('-n shop set image deployment/web web=drifted');
    await until(imageInMember, (image) => image === 'web:1');
    const status = await federation(eu, 'status').catch((error: { code: number; stdout: string }) => error);
    t.like(status, { code: 1 });
    t.regex(status.stdout, /Its agent cannot connect to .*ECONNREFUSED/);
  });
  await hub.kubectl.apply(web('web:2'));
  t.is(await until(imageInMember, (image) => image === 'web:2'), 'web:2');
});

test('a member gets a new key without leaving', async (t) => {
  t.regex(await failure(eu, 'join', await newToken()), /already the member eu/);
  await federation(eu, 'join', await newToken('--name', 'eu', '--replace'));
  await hub.kubectl.ok('-n shop create configmap after-replacing');
  await until(
    () => eu.kubectl.run('-n shop get configmap after-replacing'),
    ({ code }) => code === 0,
  );
});

test('leaving keeps the workloads, and the used token does not admit the cluster again', async (t) => {
  await federation(eu, 'leave');
  t.regex(await hub.kubectl.fails('-n troupe-federation get clusterprofile eu'), /NotFound/);
  t.regex(await failure(eu, 'join', usedToken), /already used by eu/);
  t.is(await imageInMember(), 'web:2');
});

test('a cluster joins again under its name, with one agent process after another, until it is removed', async (t) => {
  await until(
    () => hub.kubectl.run('get namespace troupe-member-eu'),
    ({ code }) => code !== 0,
  );
  t.regex(
    (await federation(eu, 'join', await newToken('--name', 'eu'), '--external-agent')).stderr,
    /Now start its agent/,
  );
  const startAgent = () => {
    const child = spawn(process.execPath, [troupeEntryPoint, 'federation', 'agent', '--kubeconfig', eu.kubeconfig]);
    t.teardown(() => child.kill('SIGKILL'));
    let log = '';
    child.stderr.on('data', (chunk) => (log += chunk));
    return { child, logs: (text: string) => waitFor(() => log.includes(text), text) };
  };
  const rollOut = async (image: string) => {
    await hub.kubectl.apply(web(image));
    await until(imageInMember, (current) => current === image);
    return (await eu.kubectl.get('-n shop deployment/web')).metadata.generation;
  };
  const frozen = startAgent();
  await rollOut('web:3');
  frozen.child.kill('SIGSTOP');
  const agent = startAgent();
  const generation = await rollOut('web:4');
  frozen.child.kill('SIGCONT');
  await frozen.logs('another agent has taken over');
  frozen.child.kill('SIGKILL');
  t.is((await eu.kubectl.get('-n shop deployment/web')).metadata.generation, generation, 'it has undone nothing');
  await federation(hub, 'remove', 'eu');
  await agent.logs('not a member of this federation');
  t.is(await imageInMember(), 'web:4');
  agent.child.kill();
  t.deepEqual(await once(agent.child, 'exit'), [0, null]);
});
