/**
 * Every write path, in the embedded and the multi-process setting, with an admission plugin that records what it sees.
 * Each write must pass the admission stages once, under one ID.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { WebSocket } from 'ws';
import { parse } from 'yaml';
import { startEmbeddedCluster } from '../../../server/embedded/embedded-cluster.js';
import { startGateway } from '../../../server/cluster/gateway.js';
import { startHostProcess } from '../../../server/cluster/host.js';
import { createProcessContext } from '../../../server/cluster/process-lifecycle.js';
import { startMachine } from '../../../server/node/machine.js';
import type { AdmissionPlugin } from '../../../runtime/writes/admission-plugin.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import { aCertificateRequest } from '../../harness/fixtures/certificate-request.js';
import { whyNoCluster } from '../../harness/cluster/cluster-processes.js';
import { deadlineFor, waitFor } from '../../harness/deadlines.js';
import { NatsServer } from '../../harness/cluster/nats-server.js';
import { type RawApi, rawApi } from '../../harness/cluster/raw-api.js';
import { RedisServer } from '../../harness/cluster/redis-server.js';
import { WriteRecorder } from '../../harness/stage/write-recorder.js';

const ADMIN = 'kubernetes-admin';
const ONCE = [['change 1', 'check']];
const MERGE = { type: 'application/merge-patch+json' };
const APPLY = { type: 'application/apply-patch+yaml' };
const home = '/api/v1/namespaces/default';
const quiet = { print: () => {}, step: async <T>(_: string, work: () => Promise<T>) => work() } as never;
const simulated = { runtime: 'simulated', nodes: 2 } as const;

/** Mutates the ConfigMaps that request it, like a webhook. Every plugin is then reinvoked for them. */
const foreign: AdmissionPlugin = {
  name: 'Foreign',
  isExternal: true,
  handles: ({ definition, operation }) => definition.type === 'configmaps' && operation === 'CREATE',
  change: ({ object }) =>
    object?.['data']?.wants === 'more' ? { ...object, data: { ...object['data'], wants: 'no more' } } : undefined,
};

async function embedded(t: ExecutionContext, plugins: readonly AdmissionPlugin[]): Promise<string> {
  const dataDirectory = folderOf(t);
  const api = { apiHost: '127.0.0.1', apiPorts: [0] };
  const onFatal = (error: Error) => t.fail(error.message);
  const parts = { dataDirectory, ...api, machine: simulated, logger: silentLogger, progress: quiet, onFatal, plugins };
  const cluster = await startEmbeddedCluster({ ...parts, stallLimit: 'off' });
  t.teardown(() => cluster.stop());
  return cluster.kubeconfigPath;
}

async function cluster(t: ExecutionContext, plugins: readonly AdmissionPlugin[]): Promise<string> {
  const [nats, redis] = [await NatsServer.start(), await RedisServer.start()];
  t.teardown(async () => {
    await nats.remove();
    await redis.end();
  });
  const options = { bus: nats.url, store: redis.url, cluster: 'troupe', stallLimit: 'off' };
  const begin = (role: string) => {
    const { context, close } = createProcessContext(role, path.join(folderOf(t), role));
    t.teardown(close);
    return { ...context, progress: quiet, plugins };
  };
  const host = begin('host');
  const { bus } = await startHostProcess(
    { ...options, name: 'host-1', featureFlags: {} },
    'host-1',
    host,
    undefined,
    false,
  );
  const api = { host: '127.0.0.1', port: 0 };
  const served = await startGateway({ ...options, name: 'gateway-1', data: host.dataDirectory, api }, begin('gateway'));
  const serviceRange = '10.96.0.0/12';
  const machine = await startMachine(simulated, { ...host, bus, clusterId: 'c', serviceRange });
  t.teardown(() => machine.stop());
  return served.kubeconfigPath;
}

function folderOf(t: ExecutionContext): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-writes-'));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

const sender = (api: RawApi) => async (method: string, target: string, body?: object, options?: object) => {
  const answer = await api(method, target, body && JSON.stringify(body), options);
  if (answer.status >= 300) throw new Error(`${method} ${target}: ${answer.status} ${JSON.stringify(answer.body)}`);
  return answer.body;
};
type Send = ReturnType<typeof sender>;

const aPod = (name: string, spec: object = {}, metadata: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, labels: { app: 'a' }, ...metadata },
  spec: { containers: [{ name: 'c', image: 'i', resources: { requests: { cpu: '10m' } } }], ...spec },
});

/** Writes that users make to objects. */
async function writesOfUsers(t: ExecutionContext, send: Send, recorder: WriteRecorder): Promise<void> {
  const once = async (write: string, key: string, work: () => Promise<unknown>, stages = ONCE) => {
    recorder.sightings.length = 0;
    await work();
    t.deepEqual(recorder.stagesOf(write, { username: ADMIN, key }), stages, `${write} ${key}`);
  };
  const maps = `${home}/configmaps`;
  const aMap = (name: string, data: object = {}) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data });
  await once('CREATE configmaps', 'default/a', () => send('POST', maps, aMap('a')));
  const twice = [['change 1', 'change 2', 'check']];
  await once('CREATE configmaps', 'default/b', () => send('POST', maps, aMap('b', { wants: 'more' })), twice);
  await once('UPDATE configmaps', 'default/a', () => send('PUT', `${maps}/a`, aMap('a', { x: 'y' })));
  await once('UPDATE configmaps', 'default/a', () => send('PATCH', `${maps}/a`, { data: { z: 'z' } }, MERGE));
  const applied = (name: string, data: object) => () =>
    send('PATCH', `${maps}/${name}?fieldManager=m`, aMap(name, data), APPLY);
  await once('CREATE configmaps', 'default/c', applied('c', { a: '1' }));
  await once('UPDATE configmaps', 'default/c', applied('c', { a: '2' }));
  const limits = { apiVersion: 'v1', kind: 'LimitRange', metadata: { name: 'l' }, spec: { limits: [] } };
  await once('CREATE limitranges', 'default/l', () => send('PUT', `${home}/limitranges/l`, limits));
  await once('DELETE configmaps', 'default/a', () => send('DELETE', `${maps}/a`));
  await once('DELETE configmaps', 'default/c', () => send('DELETE', maps));
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 's' }, spec: { ports: [{ port: 80 }] } };
  await once('CREATE services', 'default/s', () => send('POST', `${home}/services`, service));
  t.deepEqual(recorder.stagesOf('CREATE ipaddresses.networking.k8s.io', { username: 'system:apiserver' }), ONCE);
  await once('UPDATE services', 'default/s', () =>
    send('PATCH', `${home}/services/s`, { spec: { type: 'NodePort' } }, MERGE),
  );
  await once('DELETE services', 'default/s', () => send('DELETE', `${home}/services/s`));

  await send('POST', '/api/v1/namespaces', { metadata: { name: 'n' } });
  const namespace = await send('GET', '/api/v1/namespaces/n');
  await once('UPDATE namespaces/finalize', 'n', () => send('PUT', '/api/v1/namespaces/n/finalize', namespace));
  const requests = '/apis/certificates.k8s.io/v1/certificatesigningrequests';
  const signerName = 'kubernetes.io/kube-apiserver-client';
  const spec = { request: aCertificateRequest('anna'), signerName, usages: ['client auth'] };
  const request = await send('POST', requests, { metadata: { name: 'r' }, spec });
  request.status = { conditions: [{ type: 'Approved', status: 'True', reason: 'r', message: 'm' }] };
  const approve = () => send('PUT', `${requests}/r/approval`, request);
  await once('UPDATE certificatesigningrequests.certificates.k8s.io/approval', 'r', approve);

  const scaler = {
    metadata: { name: 'h' },
    spec: {
      maxReplicas: 3,
      targetCPUUtilizationPercentage: 50,
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'd' },
    },
  };
  const scalers = '/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers';
  await once('CREATE horizontalpodautoscalers.autoscaling', 'default/h', () => send('POST', scalers, scaler));
  // Once the controller has set its conditions, it makes no further writes for a while.
  const said = `${scalers.replace('/v1/', '/v2/')}/h`;
  await waitFor(async () => (await send('GET', said)).status?.conditions !== undefined, 'conditions of the autoscaler');
  const grown = () => send('PATCH', `${scalers}/h`, { spec: { maxReplicas: 4 } }, MERGE);
  await once('UPDATE horizontalpodautoscalers.autoscaling', 'default/h', grown);

  const token = () => send('POST', `${home}/serviceaccounts/default/token`, { spec: {} });
  await once('CREATE serviceaccounts/token', 'default/default', token);
  const review = { spec: { resourceAttributes: { verb: 'get', resource: 'pods' } } };
  const reviews = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';
  await once('CREATE selfsubjectaccessreviews.authorization.k8s.io', '', () => send('POST', reviews, review));
}

/** Writes that users make to pods, and those that the cluster makes for them. */
async function writesAroundPods(
  t: ExecutionContext,
  send: Send,
  recorder: WriteRecorder,
  open: (target: string) => Promise<void>,
): Promise<void> {
  const labels = { app: 'a' };
  const workload = {
    replicas: 1,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: aPod('').spec },
  };
  const deployments = '/apis/apps/v1/namespaces/default/deployments';
  recorder.sightings.length = 0;
  await send('POST', deployments, { metadata: { name: 'd' }, spec: workload });
  const pods = async () => (await send('GET', `${home}/pods`)).items;
  const isRunning = ({ status }: { status: { phase: string } }) => status.phase === 'Running';
  await waitFor(async () => (await pods()).some(isRunning), 'a pod runs');
  const [pod] = await pods();
  const key = `default/${pod.metadata.name}`;
  const by = (name: string) => `system:serviceaccount:kube-system:${name}`;
  const node = `system:node:${pod.spec.nodeName}`;
  const seen = (write: string, username: string, ofKey = key) => {
    const lives = recorder.stagesOf(write, { username, key: ofKey });
    t.true(lives.length > 0, `${write} ${ofKey} by ${username}`);
    for (const stages of lives) t.deepEqual(stages.slice(-2), ONCE[0], `${write} by ${username}`);
  };
  const set = pod.metadata.ownerReferences[0].name;
  seen('CREATE replicasets.apps', by('deployment-controller'), `default/${set}`);
  t.deepEqual(recorder.stagesOf('CREATE pods', { username: by('replicaset-controller'), key }), ONCE);
  t.deepEqual(recorder.stagesOf('CREATE pods/binding', { key, username: 'system:kube-scheduler' }), ONCE);
  seen('UPDATE pods/status', node);
  for (const username of [by('deployment-controller'), by('replicaset-controller'), 'system:kube-scheduler', node])
    await waitFor(() => recorder.stagesOf('CREATE events', { username }).length > 0, `${username} records an event`);

  const once = async (write: string, kind: string | undefined, work: () => Promise<unknown>, ofKey = key) => {
    recorder.sightings.length = 0;
    await work();
    const about = { username: ADMIN, key: ofKey, ...(kind && { kind }) };
    const writes = recorder.stagesOf(write, about);
    t.is(writes.length, 1, write);
    // If a node's status update wins the race, the write restarts from the current object.
    t.regex(writes[0]!.join(), /^(change 1,check,?)+$/, write);
  };
  const scale = () => send('PATCH', `${deployments}/d/scale`, { spec: { replicas: 2 } }, MERGE);
  await once('UPDATE deployments.apps/scale', 'Scale', scale, 'default/d');
  const target = `${home}/pods/${pod.metadata.name}`;
  const conditions = [{ type: 'example.com/seen', status: 'True' }];
  const strategic = { type: 'application/strategic-merge-patch+json' };
  await once('UPDATE pods/status', 'Pod', () =>
    send('PATCH', `${target}/status`, { status: { conditions } }, strategic),
  );
  const debug = { spec: { ephemeralContainers: [{ name: 'debug', image: 'i' }] } };
  await once('UPDATE pods/ephemeralcontainers', 'Pod', () =>
    send('PATCH', `${target}/ephemeralcontainers`, debug, strategic),
  );
  const larger = { spec: { containers: [{ name: 'c', resources: { requests: { cpu: '20m' } } }] } };
  await once('UPDATE pods/resize', 'Pod', () => send('PATCH', `${target}/resize`, larger, strategic));
  await once('CONNECT pods/exec', 'PodExecOptions', () => open(`${target}/exec?command=true&stdout=1`));
  await once('CONNECT pods/attach', 'PodAttachOptions', () => open(`${target}/attach?stdout=1`));
  await once('CONNECT pods/portforward', 'PodPortForwardOptions', () => open(`${target}/portforward?ports=80`));
  const proxied = () => send('GET', `/api/v1/nodes/${pod.spec.nodeName}/proxy/healthz`);
  await once('CONNECT nodes/proxy', 'NodeProxyOptions', proxied, pod.spec.nodeName);
  await once('CREATE pods/eviction', 'Eviction', () =>
    send('POST', `${target}/eviction`, { metadata: { name: pod.metadata.name } }),
  );

  // Another scheduler's Binding is admitted once as that scheduler's write, and not again as a write of ours.
  await send('POST', `${home}/pods`, aPod('bound', { schedulerName: 'other' }));
  const binding = { metadata: { name: 'bound', annotations: { device: '3' } }, target: { name: pod.spec.nodeName } };
  await once(
    'CREATE pods/binding',
    'Binding',
    () => send('POST', `${home}/pods/bound/binding`, binding),
    'default/bound',
  );
  t.is(recorder.stagesOf('CREATE pods/binding', { key: 'default/bound' }).length, 1);
  t.deepEqual(recorder.stagesOf('UPDATE pods', { key: 'default/bound' }), []);
  t.like((await send('GET', `${home}/pods/bound`)).metadata.annotations, { device: '3' });

  // A preempted or evicted pod is deleted under the identity of the component that removes it.
  const { status } = await send('GET', `/api/v1/nodes/${pod.spec.nodeName}`);
  const cpu = String(Math.max(1, Math.floor(Number(status.allocatable.cpu) * 0.6)));
  const greedy = { containers: [{ name: 'c', image: 'i', resources: { requests: { cpu } } }], nodeName: undefined };
  const nodeSelector = { 'kubernetes.io/hostname': pod.spec.nodeName };
  await send('POST', '/apis/scheduling.k8s.io/v1/priorityclasses', { metadata: { name: 'high' }, value: 1000 });
  await send('POST', `${home}/pods`, aPod('low', { ...greedy, nodeSelector }));
  await waitFor(async () => isRunning(await send('GET', `${home}/pods/low`)), 'low runs');
  await send('POST', `${home}/pods`, aPod('high', { ...greedy, nodeSelector, priorityClassName: 'high' }));
  await waitFor(async () => isRunning(await send('GET', `${home}/pods/high`)), 'high runs');
  seen('DELETE pods', 'system:kube-scheduler', 'default/low');
  const taints = [{ key: 'k', effect: 'NoExecute' }];
  await send('PATCH', `/api/v1/nodes/${pod.spec.nodeName}`, { spec: { taints } }, MERGE);
  await waitFor(() => recorder.stagesOf('DELETE pods', { key: 'default/high' }).length > 0, 'high is driven out');
  seen('DELETE pods', by('node-controller'), 'default/high');
}

/**
 * A chart with its own namespace creates it together with its pods. A controller must create the pods' service account
 * in between.
 */
async function podsOfNewNamespaces(t: ExecutionContext, send: Send): Promise<void> {
  for (let i = 0; i < 10; i++) {
    await send('POST', '/api/v1/namespaces', { metadata: { name: `quick-${i}` } });
    const { spec } = await send('POST', `/api/v1/namespaces/quick-${i}/pods`, aPod('p'));
    t.is(spec.serviceAccountName, 'default');
    await send('DELETE', `/api/v1/namespaces/quick-${i}`);
  }
}

/**
 * The writes of system components that RBAC does not allow them, in the form `system:kube-scheduler: create
 * pods/binding`.
 */
async function beyondRights(send: Send, { ofSystem }: WriteRecorder): Promise<string[]> {
  const beyond = Array.from(ofSystem.values(), async ({ user, groups, verbs, ...resource }) => {
    const answers = await Promise.all(
      verbs.map((verb) => {
        const spec = { user, groups, resourceAttributes: { ...resource, verb } };
        return send('POST', '/apis/authorization.k8s.io/v1/subjectaccessreviews', { spec });
      }),
    );
    if (answers.some(({ status }) => status.allowed)) return [];
    const { group, resource: plural, subresource, namespace = '' } = resource;
    return [`${user}: ${verbs.join()} ${group}:${plural}${subresource && `/${subresource}`} ${namespace}`.trim()];
  });
  return (await Promise.all(beyond)).flat().toSorted();
}

/** Requests a stream, and closes it as soon as the response starts. */
function opener(kubeconfigPath: string): (target: string) => Promise<void> {
  const { clusters, users } = parse(readFileSync(kubeconfigPath, 'utf8'));
  const bytes = (data: string) => Buffer.from(data, 'base64');
  const { 'client-certificate-data': cert, 'client-key-data': key } = users[0].user;
  const { server, 'certificate-authority-data': ca } = clusters[0].cluster;
  const identity = { ca: bytes(ca), cert: bytes(cert), key: bytes(key) };
  return (target) =>
    new Promise((resolve) => {
      const socket = new WebSocket(`${server.replace('https', 'wss')}${target}`, ['v4.channel.k8s.io'], identity);
      for (const event of ['open', 'error'] as const)
        socket.on(event, () => {
          socket.terminate();
          resolve();
        });
    });
}

for (const [setting, start] of Object.entries({ embedded, cluster })) {
  const why = setting === 'cluster' ? whyNoCluster() : undefined;
  const title = `every write passes the admission plugins once, under one ID, regardless of its origin (${setting})`;
  const run = why ? test.skip : test.serial;
  run(why ? `${title} (skipped: ${why})` : title, async (t) => {
    t.timeout(deadlineFor(240_000));
    const recorder = new WriteRecorder();
    const kubeconfig = await start(t, [foreign, recorder.plugIn]);
    const send = sender(rawApi(kubeconfig));
    await podsOfNewNamespaces(t, send);
    const account = () => send('GET', `${home}/serviceaccounts/default`).then(Boolean, () => false);
    await waitFor(account, 'there is a default account');
    await writesOfUsers(t, send, recorder);
    await writesAroundPods(t, send, recorder, opener(kubeconfig));
    t.false(recorder.sightings.some(({ write }) => write.includes('troupe.dev')));
    t.true(recorder.ofSystem.size > 20);
    t.deepEqual(await beyondRights(send, recorder), []);
  });
}
