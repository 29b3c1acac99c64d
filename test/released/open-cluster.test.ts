/** A cluster of the first release enforced no access rules, and served no Ingresses. */
import { rmSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { SystemClock } from '../../runtime/process/clock.js';
import { SystemTurn } from '../../runtime/process/turn.js';
import { LmdbStore } from '../../runtime/snapshots/lmdb-store.js';
import { encodeCanonical } from '../../schemas/meta/canonical.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import { rawApi } from '../harness/cluster/raw-api.js';
import { runTroupe, startTroupe } from '../harness/cluster/troupe-process.js';
import { until } from '../harness/deadlines.js';
import { dayAfterRecording, whyNoFixedTime } from '../harness/releases/fixed-time.js';
import { unpack } from '../harness/releases/release.js';

const RELEASE = '531b6ce';
const CI = 'system:serviceaccount:shop:ci';
const PROPOSAL = '/api/v1/namespaces/kube-system/secrets/troupe-proposed-bindings';

async function storeObject(data: string, type: string, key: string, object: object): Promise<void> {
  const ports = { clock: new SystemClock(), turn: new SystemTurn(), incarnation: 'test' };
  const store = await LmdbStore.open({ ...ports, directory: path.join(data, 'store') });
  const token = (await store.claim(type, [0], 'test')).get(0)!;
  const bytes = encodeCanonical(object as KubeObject);
  await store.commit(type, [{ slot: 0, token, key, expected: 0, write: { kind: 'put', bytes } }]);
  await store.close();
}

/** Nobody noticed that its server is gone, because it was never called. */
function storeDeadWebhook(data: string): Promise<void> {
  const group = 'admissionregistration.k8s.io';
  const rule = { apiGroups: [''], apiVersions: ['v1'], scope: '*' };
  const webhook = {
    name: 'gone.example.com',
    clientConfig: { service: { namespace: 'shop', name: 'gone', port: 443 } },
    rules: [{ ...rule, operations: ['CREATE', 'UPDATE'], resources: ['secrets', 'namespaces'] }],
    failurePolicy: 'Fail',
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  };
  return storeObject(data, `validatingwebhookconfigurations.${group}`, 'gone', {
    apiVersion: `${group}/v1`,
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: 'gone', uid: 'gone' },
    webhooks: [webhook],
  });
}

/** Adds the ConfigMap that release 0.3.0 writes when it runs on such a cluster. */
function recordDenial(data: string): Promise<void> {
  const denial = {
    who: CI,
    what: 'list pods in shop',
    why: 'no role allows it',
    count: 3,
    last: '2027-01-01T00:00:00Z',
  };
  const labels = { 'access.troupe.dev/report': 'true' };
  const metadata = { name: 'troupe-access-report', namespace: 'kube-system', uid: 'report', labels };
  const report = JSON.stringify({ since: denial.last, dropped: 0, refusals: [denial] });
  const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { report } };
  return storeObject(data, 'configmaps', 'kube-system/troupe-access-report', configMap);
}

const title = 'a cluster that enforced nothing denies at once, and proposes bindings that grant only what was denied';

(whyNoFixedTime ? test.skip : test)(whyNoFixedTime ? `${title} (skipped: ${whyNoFixedTime})` : title, async (t) => {
  const root = unpack(RELEASE, 'embedded');
  t.teardown(() => rmSync(root, { recursive: true, force: true }));
  const data = path.join(root, 'data');
  await recordDenial(data);
  await storeDeadWebhook(data);
  const as = dayAfterRecording(RELEASE);
  const troupe = await startTroupe(t, { data, nodes: 3, as });
  const api = rawApi(troupe.kubeconfig, { verifyServer: false });
  const mayCi = async (verb: string) => {
    const spec = { user: CI, resourceAttributes: { verb, resource: 'pods', namespace: 'shop' } };
    const review = await api('POST', '/apis/authorization.k8s.io/v1/subjectaccessreviews', JSON.stringify({ spec }));
    return review.body.status.allowed;
  };
  const listReasons = async (): Promise<string[]> =>
    (await api('GET', '/troupe/v1/problems')).body.problems.map(({ reason }: { reason: string }) => reason);

  t.false(await mayCi('list'));
  t.true((await until(listReasons, (reasons) => reasons.includes('AccessNotReviewed'))).includes('IngressNotServed'));
  const { stdout } = await runTroupe(['access', 'report', '--kubeconfig', troupe.kubeconfig], as);
  t.regex(stdout, new RegExp(`^${CI} +list pods in shop +no role allows it +3 `, 'm'));
  t.false(await mayCi('list'), 'the proposal grants nothing');
  const secret = await api('POST', '/api/v1/namespaces/shop/secrets', JSON.stringify({ metadata: { name: 'new' } }));
  t.regex(secret.body.message, /failed calling webhook "gone.example.com"/);
  const readAnnotations = async () => (await api('GET', '/api/v1/namespaces/kube-system')).body.metadata.annotations;
  await until(readAnnotations, (annotations) => annotations?.['access.troupe.dev/enforced'] === 'true');

  const { items } = JSON.parse(Buffer.from((await api('GET', PROPOSAL)).body.data.bindings, 'base64').toString());
  for (const item of items) {
    const collection = `/apis/${item.apiVersion}/namespaces/shop/${item.kind.toLowerCase()}s`;
    t.is((await api('POST', collection, JSON.stringify(item))).status, 201);
  }
  t.deepEqual([await mayCi('list'), await mayCi('delete')], [true, false]);
  await api('DELETE', PROPOSAL);
  t.false((await listReasons()).includes('AccessNotReviewed'));
});
