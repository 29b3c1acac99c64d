import test from 'ava';
import { openServiceAccountTokens } from '../../../../server/cluster/cluster-certificates.js';
import { processPorts } from '../../../../server/process/process-ports.js';
import { Progress } from '../../../../server/process/progress.js';
import type { TokenRules } from '../../../../gateway/access/token-rules.js';
import { GatewayCore } from '../../../../gateway/gateway-server.js';
import { silentLogger } from '../../../../runtime/process/logger.js';
import { BoundObjectChecker } from '../../../../server/auth/bound-objects.js';
import { minimalObjects } from '../../../harness/fixtures/minimal-objects.js';
import { startStage } from '../../../harness/stage/stage.js';
import { requesterOf, gatewayOptions } from '../../../harness/stage/on-stage.js';

const CORE = '/api/v1/namespaces/default';

/** Sets up the service accounts `default` and `ci`, with the pods `x` (using `default`) and `mine` (using `ci`). */
async function started(rules?: TokenRules) {
  const { container, controlPlane, store } = await startStage();
  const tokens = await openServiceAccountTokens(
    store,
    container.resolve(BoundObjectChecker),
    processPorts(silentLogger, new Progress()),
    rules,
  );
  const core = new GatewayCore({ ...gatewayOptions(controlPlane), tokens, tokenVerifier: tokens });
  const ask = requesterOf(core);
  /** Creates an object and returns its UID. */
  const make = async (path: string, kind: string, name: string, more: object = {}): Promise<string> => {
    const { body } = await ask('POST', path, { apiVersion: 'v1', kind, ...more, metadata: { name } });
    return body.metadata.uid;
  };
  for (const name of ['default', 'ci']) await make(`${CORE}/serviceaccounts`, 'ServiceAccount', name);
  const pod = minimalObjects['pods'] as { spec: object };
  await make(`${CORE}/pods`, 'Pod', 'x', pod);
  await make(`${CORE}/pods`, 'Pod', 'mine', { spec: { ...pod.spec, serviceAccountName: 'ci' } });
  const request = (boundObjectRef: object) =>
    ask('POST', `${CORE}/serviceaccounts/ci/token`, {
      apiVersion: 'authentication.k8s.io/v1',
      kind: 'TokenRequest',
      spec: { boundObjectRef: { apiVersion: 'v1', ...boundObjectRef } },
    });
  /** Returns the user that this token authenticates as. */
  const selfOf = async (token: string) => {
    const headers = { 'content-type': 'application/json', authorization: `Bearer ${token}` };
    const target = '/apis/authentication.k8s.io/v1/selfsubjectreviews';
    const answer = await core.server.handle({
      method: 'POST',
      target,
      headers,
      body: Buffer.from('{}'),
      identity: undefined,
    });
    if (answer.run) throw new Error('a stream');
    return JSON.parse(Buffer.concat([answer.body].flat() as Uint8Array[]).toString()).status.userInfo;
  };
  return { ask, make, request, selfOf, tokens };
}

test('a bound token is valid only while its Secret, Pod or Node exists, and not if that is recreated', async (t) => {
  const { ask, make, request, tokens } = await started();
  await make(`${CORE}/secrets`, 'Secret', 'gate');
  await make('/api/v1/nodes', 'Node', 'far');
  const bound = { Secret: `${CORE}/secrets/gate`, Pod: `${CORE}/pods/mine`, Node: '/api/v1/nodes/far' };
  for (const [kind, path] of Object.entries(bound)) {
    const { status, body } = await request({ kind, name: path.split('/').at(-1) });
    t.is(status, 201, kind);
    t.is((await tokens.verify(body.status.token))?.name, 'system:serviceaccount:default:ci', kind);
    await ask('DELETE', `${path}?gracePeriodSeconds=0`);
    t.is(await tokens.verify(body.status.token), undefined, kind);
    if (kind !== 'Secret') continue;
    await make(`${CORE}/secrets`, 'Secret', 'gate');
    t.is(await tokens.verify(body.status.token), undefined);
  }
});

test('a token cannot be bound to a missing, replaced or unsupported object, or a pod of another account', async (t) => {
  const { request } = await started();
  const refusals: readonly [object, number, string][] = [
    [{ kind: 'Secret', name: 'none' }, 404, 'secrets "none" not found'],
    [
      { kind: 'Pod', name: 'mine', uid: 'former' },
      409,
      'Operation cannot be fulfilled on Pod "mine": the UID in the bound object reference (former) does not match the UID in record. The object might have been deleted and then recreated',
    ],
    [
      { kind: 'Pod', name: 'x' },
      400,
      'cannot bind token for serviceaccount "ci" to pod running with different serviceaccount name.',
    ],
    [{ kind: 'ConfigMap', name: 'x' }, 400, 'cannot bind token to object of type /v1, Kind=ConfigMap'],
    [{ apiVersion: 'apps/v1', kind: 'Pod', name: 'x' }, 400, 'cannot bind token to object of type apps/v1, Kind=Pod'],
  ];
  for (const [reference, code, message] of refusals) {
    const { status, body } = await request(reference);
    t.deepEqual([status, body.message], [code, message]);
  }
});

test('a pod-bound token names the node of the pod, and stays valid when that node is deleted', async (t) => {
  const { ask, make, selfOf, tokens } = await started();
  const uid = await make('/api/v1/nodes', 'Node', 'far');
  const pod = minimalObjects['pods'] as { spec: object };
  const podUid = await make(`${CORE}/pods`, 'Pod', 'there', { spec: { ...pod.spec, nodeName: 'far' } });
  await make(`${CORE}/pods`, 'Pod', 'lost', { spec: { ...pod.spec, nodeName: 'nowhere' } });
  const bound = async (name: string) => {
    const spec = { boundObjectRef: { apiVersion: 'v1', kind: 'Pod', name } };
    const { body } = await ask('POST', `${CORE}/serviceaccounts/default/token`, { spec });
    const [, claims = ''] = body.status.token.split('.');
    return { token: body.status.token, claims: JSON.parse(Buffer.from(claims, 'base64url').toString()) };
  };
  const { token, claims } = await bound('there');
  t.like(claims['kubernetes.io'], { pod: { name: 'there', uid: podUid }, node: { name: 'far', uid } });
  const key = (name: string) => `authentication.kubernetes.io/${name}`;
  const extra = {
    [key('credential-id')]: [`JTI=${claims.jti}`],
    [key('pod-name')]: ['there'],
    [key('pod-uid')]: [podUid],
    [key('node-name')]: ['far'],
    [key('node-uid')]: [uid],
  };
  const review = await ask('POST', '/apis/authentication.k8s.io/v1/tokenreviews', { spec: { token } });
  t.deepEqual(review.body.status.user.extra, extra);
  t.deepEqual((await selfOf(token)).extra, extra);
  await ask('DELETE', '/api/v1/nodes/far');
  t.deepEqual((await tokens.verify(token))?.extra, extra);
  t.deepEqual((await bound('lost')).claims['kubernetes.io'].node, { name: 'nowhere' });
  t.is((await bound('x')).claims['kubernetes.io'].node, undefined);
});

test('a requested lifetime is shortened to the configured maximum, with a warning', async (t) => {
  const { ask } = await started({ issuers: [], secondsMax: 7200 });
  const { headers, body } = await ask('POST', `${CORE}/serviceaccounts/ci/token`, {
    spec: { expirationSeconds: 9000 },
  });
  t.deepEqual(headers['warning'], ['299 - "requested expiration of 9000 seconds shortened to 7200 seconds"']);
  t.is(body.spec.expirationSeconds, 7200);
});

test('the name and UID in a TokenRequest must match the service account in the URL', async (t) => {
  const { ask, tokens } = await started();
  const request = async (metadata: object) => {
    const { status, body } = await ask('POST', `${CORE}/serviceaccounts/ci/token`, { metadata, spec: {} });
    return { status, body };
  };
  const { body } = await request({ name: 'ci', namespace: 'default' });
  t.is((await tokens.verify(body.status.token))?.uid, body.metadata.uid);
  t.is((await request({ uid: body.metadata.uid })).status, 201);
  const refused = async (metadata: object) => {
    const { status, body: answer } = await request(metadata);
    return [status, answer.message];
  };
  t.deepEqual(await refused({ name: 'other' }), [
    422,
    'TokenRequest.authentication.k8s.io "ci" is invalid: metadata.name: Invalid value: "other": must match the service account name if specified',
  ]);
  t.deepEqual(await refused({ uid: 'former' }), [
    409,
    `Operation cannot be fulfilled on TokenRequest.authentication.k8s.io "ci": the UID in the token request (former) does not match the UID of the service account (${body.metadata.uid})`,
  ]);
});
