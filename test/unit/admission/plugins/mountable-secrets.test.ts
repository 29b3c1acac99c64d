import test from 'ava';
import { applyServiceAccount } from '../../../../admission/plugins/service-account.js';
import type { Pod, ServiceAccount } from '../../../../schemas/meta/object.js';
import { ApiStage } from '../../../harness/stage/api-stage.js';

const held = { annotations: { 'kubernetes.io/enforce-mountable-secrets': 'true' } };
const account = (metadata: object) =>
  ({
    metadata: { name: 'ci', ...metadata },
    secrets: [{ name: 'own' }],
    imagePullSecrets: [{ name: 'pull' }],
  }) as never;

const fromSecret = (name: string) => [{ name: 'X', valueFrom: { secretKeyRef: { name, key: 'k' } } }];
const using = (name: string) => ({ containers: [{ name: 'c', image: 'i', env: fromSecret(name) }] });

/** The reason why the pod is denied, or undefined if it is admitted. */
function refusal(spec: object, as: ServiceAccount, annotations = {}): string | undefined {
  const pod = { metadata: { name: 'web', namespace: 'shop', annotations }, spec: { containers: [], ...spec } };
  try {
    applyServiceAccount(pod as unknown as Pod, as, 'abcde');
    return undefined;
  } catch (error) {
    return (error as Error).message.replace('pods "web" is forbidden: ', '');
  }
}

test('with enforce-mountable-secrets, a pod may use only the Secrets of its service account', (t) => {
  const why = 'is not allowed because service account ci does not reference that secret';
  const cases: readonly (readonly [object, string | undefined])[] = [
    [using('own'), undefined],
    [using('other'), `container c with envVar X referencing secret.secretName="other" ${why}`],
    [
      { initContainers: [{ name: 'i', image: 'i', envFrom: [{ secretRef: { name: 'other' } }] }] },
      `init container i with envFrom referencing secret.secretName="other" ${why}`,
    ],
    [{ volumes: [{ name: 'v', secret: { secretName: 'other' } }] }, `volume with secret.secretName="other" ${why}`],
    [{ imagePullSecrets: [{ name: 'pull' }] }, undefined],
    [
      { imagePullSecrets: [{ name: 'own' }] },
      'imagePullSecrets[0].name="own" is not allowed because service account ci does not reference that imagePullSecret',
    ],
  ];
  for (const [spec, expected] of cases) {
    t.is(refusal(spec, account(held)), expected);
    t.is(refusal(spec, account({})), undefined);
  }
});

test('a mirror pod cannot reference service accounts, Secrets or token projections', (t) => {
  const mirror = { 'kubernetes.io/config.mirror': 'x' };
  const token = { name: 'v', projected: { sources: [{ serviceAccountToken: { path: 'token' } }] } };
  const why = (spec: object) => refusal(spec, undefined as never, mirror);
  t.is(why({}), undefined);
  t.is(why({ serviceAccountName: 'ci' }), 'a mirror pod may not reference service accounts');
  t.is(why(using('own')), 'a mirror pod may not reference secrets');
  t.is(why({ volumes: [token] }), 'a mirror pod may not use ServiceAccountToken volume projections');
});

test('an ephemeral container cannot use a Secret that the service account does not list', async (t) => {
  const api = await ApiStage.start(t);
  const home = '/api/v1/namespaces/default';
  const metadata = { name: 'ci', ...held };
  await api.ok('POST', `${home}/serviceaccounts`, { metadata, secrets: [{ name: 'own' }] });
  const spec = { serviceAccountName: 'ci', containers: [{ name: 'c', image: 'i' }] };
  await api.ok('POST', `${home}/pods`, { metadata: { name: 'web' }, spec });
  const debug = (secret: string) =>
    api.request(
      'PATCH',
      `${home}/pods/web/ephemeralcontainers`,
      { spec: { ephemeralContainers: [{ name: `look-${secret}`, image: 'i', env: fromSecret(secret) }] } },
      { 'content-type': 'application/strategic-merge-patch+json' },
    );
  t.is((await debug('own')).status, 200);
  const refused = await debug('other');
  t.is(refused.status, 403);
  t.regex(refused.body.message, /^pods "web" is forbidden: ephemeral container look-other with envVar X referencing/);
});
