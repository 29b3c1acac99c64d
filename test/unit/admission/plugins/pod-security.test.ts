import test from 'ava';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { ObjectAsks } from '../../../../runtime/writes/object-asks.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';

const merge = { 'content-type': 'application/merge-patch+json' };
const strategic = { 'content-type': 'application/strategic-merge-patch+json' };
const labels = (more: Record<string, string | null>) => ({
  labels: Object.fromEntries(
    Object.entries(more).map(([mode, value]) => [`pod-security.kubernetes.io/${mode}`, value]),
  ),
});
const SAFE = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };
const podSpec = (securityContext: object = SAFE) => ({
  securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
  containers: [{ name: 'c', image: 'app:1', securityContext }],
});
const PRIVILEGED = { ...SAFE, allowPrivilegeEscalation: undefined, privileged: true };
const DETAILS =
  'privileged (container "c" must not set securityContext.privileged=true), allowPrivilegeEscalation != false (container "c" must set securityContext.allowPrivilegeEscalation=false)';

async function start(t: { teardown(end: () => void): void }) {
  const api = await ApiStage.start(t);
  const namespace = async (name: string, more: Record<string, string>) => {
    const answer = await api.request('POST', '/api/v1/namespaces', { metadata: { name, ...labels(more) } });
    await api.request('POST', `/api/v1/namespaces/${name}/serviceaccounts`, { metadata: { name: 'default' } });
    return answer;
  };
  const label = (name: string, more: Record<string, string | null>) =>
    api.request('PATCH', `/api/v1/namespaces/${name}`, { metadata: labels(more) }, merge);
  const pod = (namespace: string, name: string, securityContext?: object) =>
    api.request('POST', `/api/v1/namespaces/${namespace}/pods`, { metadata: { name }, spec: podSpec(securityContext) });
  return { api, namespace, label, pod };
}

const warningsOf = ({ headers }: Awaited<ReturnType<ApiStage['request']>>) =>
  [headers['warning'] ?? []].flat().map((line) => JSON.parse(line.slice('299 - '.length)) as string);

test('a restricted namespace denies a privileged pod, and warns about workloads with such a template', async (t) => {
  const { api, namespace, pod } = await start(t);
  t.is((await namespace('safe', { enforce: 'restricted' })).status, 201);
  const refused = await pod('safe', 'root', PRIVILEGED);
  t.deepEqual(
    [refused.status, refused.body.message, warningsOf(refused)],
    [403, `pods "root" is forbidden: violates PodSecurity "restricted:latest": ${DETAILS}`, []],
  );
  const good = await pod('safe', 'good');
  t.deepEqual([good.status, warningsOf(good)], [201, []]);
  await namespace('free', {});
  t.is((await pod('free', 'root', PRIVILEGED)).status, 201);
  const template = { metadata: { labels: { a: 'b' } }, spec: podSpec(PRIVILEGED) };
  const spec = { selector: { matchLabels: { a: 'b' } }, template };
  const made = await api.request('POST', '/apis/apps/v1/namespaces/safe/deployments', {
    metadata: { name: 'd' },
    spec,
  });
  t.deepEqual([made.status, warningsOf(made)], [201, [`would violate PodSecurity "restricted:latest": ${DETAILS}`]]);
  const job = { ...podSpec(PRIVILEGED), restartPolicy: 'Never' };
  const cronJob = { schedule: '* * * * *', jobTemplate: { spec: { template: { spec: job } } } };
  const planned = await api.request('POST', '/apis/batch/v1/namespaces/safe/cronjobs', {
    metadata: { name: 'c' },
    spec: cronJob,
  });
  t.deepEqual([planned.status, warningsOf(planned).length], [201, 1]);
});

test('an existing pod is checked again only if an update changes its images or adds containers', async (t) => {
  const { api, namespace, label, pod } = await start(t);
  await namespace('old', {});
  t.is((await pod('old', 'a', PRIVILEGED)).status, 201);
  await label('old', { enforce: 'baseline' });
  const path = '/api/v1/namespaces/old/pods/a';
  t.is((await api.request('PATCH', path, { metadata: { labels: { x: 'y' } } }, merge)).status, 200);
  const image = { spec: { containers: [{ name: 'c', image: 'app:2' }] } };
  t.is((await api.request('PATCH', path, image, strategic)).status, 403);
  const debug = { spec: { ephemeralContainers: [{ name: 'debug', image: 'tools' }] } };
  t.is((await api.request('PATCH', `${path}/ephemeralcontainers`, debug, strategic)).status, 403);
  await label('old', { enforce: null });
  t.is((await api.request('PATCH', path, image, strategic)).status, 200);
});

test('invalid pod-security labels are rejected unless already present, and then mean restricted', async (t) => {
  const { api, namespace, label, pod } = await start(t);
  const wrong =
    'Namespace "odd" is invalid: metadata.labels[pod-security.kubernetes.io/enforce]: Invalid value: "strict": must be one of privileged, baseline, restricted';
  const refused = await namespace('odd', { enforce: 'strict' });
  t.deepEqual([refused.status, refused.body.message], [422, wrong]);
  // As if it was stored without this plugin.
  const asks = new ObjectAsks(
    { directory: api.stage.controlPlane.directory, random: new SystemRandom(), mayRetransmit: false },
    'system',
  );
  const object = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'odd', ...labels({ enforce: 'strict' }) } };
  await asks.write('namespaces', 'odd', 'create', { object } as never, {});
  await api.ok('POST', '/api/v1/namespaces/odd/serviceaccounts', { metadata: { name: 'default' } });
  t.is((await label('odd', { other: 'x' })).status, 200);
  t.is((await label('odd', { warn: 'strict' })).status, 422);
  t.regex((await pod('odd', 'a', {})).body.message, /violates PodSecurity "restricted:latest"/);
});

test('tightening the enforce level of a namespace warns about existing pods that violate it', async (t) => {
  const { namespace, label, pod } = await start(t);
  await namespace('full', { enforce: 'privileged' });
  for (const name of ['c', 'b', 'a']) await pod('full', name, name === 'b' ? SAFE : PRIVILEGED);
  await pod('full', 'd', { ...SAFE, capabilities: {} });
  const head = (level: string) =>
    `existing pods in namespace "full" violate the new PodSecurity enforce level "${level}"`;
  t.deepEqual(warningsOf(await label('full', { enforce: 'baseline', 'enforce-version': 'v1.25' })), [
    head('baseline:v1.25'),
    'a (and 1 other pod): privileged',
  ]);
  t.deepEqual(warningsOf(await label('full', { enforce: 'restricted' })), [
    head('restricted:v1.25'),
    'a (and 1 other pod): privileged, allowPrivilegeEscalation != false',
    'd: unrestricted capabilities',
  ]);
  t.deepEqual(warningsOf(await label('full', { enforce: 'baseline' })), []);
});
