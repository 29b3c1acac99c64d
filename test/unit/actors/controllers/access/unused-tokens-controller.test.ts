import test from 'ava';
import { UnusedTokensController } from '../../../../../actors/controllers/access/unused-tokens-controller.js';
import { Stage } from '../../../../harness/stage/controller-fakes.js';

const TRACKING = 'kube-apiserver-legacy-service-account-token-tracking';
const LAST_USED = 'kubernetes.io/legacy-token-last-used';
const INVALID_SINCE = 'kubernetes.io/legacy-token-invalid-since';

interface Given {
  readonly trackedSince?: string;
  readonly createdOn?: string;
  readonly labels?: Readonly<Record<string, string>>;
  /** Names of the Secrets that the ServiceAccount references. */
  readonly secrets?: readonly string[];
  readonly pod?: object;
}

/** Runs the controller with the clock at 2026-06-01. */
async function after(given: Given): Promise<{ stage: Stage; secret: any }> {
  const { trackedSince = '2025-05-30', createdOn = '2024-01-01', labels = {}, secrets = ['old'], pod } = given;
  const stage = new Stage();
  const { store } = stage;
  const controller = new UnusedTokensController();
  await stage.start(controller);
  const put = (type: string, name: string, more: object, metadata: object = {}) =>
    store.put(type, { metadata: { name, namespace: 'shop', ...metadata }, ...more });
  if (trackedSince) put('configmaps', TRACKING, { data: { since: trackedSince } }, { namespace: 'kube-system' });
  put('serviceaccounts', 'robot', { secrets: secrets.map((name) => ({ name })) });
  if (pod) put('pods', 'web', { spec: pod });
  const annotations = { 'kubernetes.io/service-account.name': 'robot' };
  const metadata = { labels, annotations, creationTimestamp: `${createdOn}T00:00:00Z` };
  put('secrets', 'old', { type: 'kubernetes.io/service-account-token' }, metadata);
  await stage.run(controller);
  if (stage.errors.length > 0) throw stage.errors[0];
  return { stage, secret: stage.get('secrets', 'shop', 'old') };
}

const mounted = { volumes: [{ name: 'token', secret: { secretName: 'old' } }] };
const pulled = { imagePullSecrets: [{ name: 'old' }] };

const table: readonly [string, Given, 'stays' | 'is made invalid' | 'goes'][] = [
  ['that was never used', {}, 'is made invalid'],
  ['that was used more than a year ago', { labels: { [LAST_USED]: '2025-05-31' } }, 'is made invalid'],
  ['that was used within a year', { labels: { [LAST_USED]: '2025-06-01' } }, 'stays'],
  ['with an unparsable last-used label', { labels: { [LAST_USED]: 'today' } }, 'stays'],
  ['that is younger than a year', { createdOn: '2025-06-01' }, 'stays'],
  ['whose use has been tracked for less than a year', { trackedSince: '2025-06-01' }, 'stays'],
  ['that was created manually', { secrets: [] }, 'stays'],
  ['that a pod mounts', { pod: mounted }, 'stays'],
  ['that a pod references as an image pull secret', { pod: pulled }, 'stays'],
  ['that has been invalid for less than a year', { labels: { [INVALID_SINCE]: '2025-06-01' } }, 'stays'],
  ['that has been invalid for a year', { labels: { [INVALID_SINCE]: '2025-05-31' } }, 'goes'],
];

for (const [title, given, expected] of table)
  test(`a legacy token ${title} ${expected}`, async (t) => {
    const { secret } = await after(given);
    const since = expected === 'is made invalid' ? '2026-06-01' : given.labels?.[INVALID_SINCE];
    if (expected === 'goes') t.is(secret, undefined);
    else t.is(secret.metadata.labels[INVALID_SINCE], since);
  });

test('the tracking ConfigMap is created with the first legacy token, and not before', async (t) => {
  const { stage } = await after({ trackedSince: '' });
  t.deepEqual(stage.get('configmaps', 'kube-system', TRACKING).data, { since: '2026-06-01' });
  t.is(stage.outcomes.length, 1);
  const empty = new Stage();
  const controller = new UnusedTokensController();
  await empty.start(controller);
  await empty.run(controller);
  t.deepEqual(empty.client.calls, []);
});
