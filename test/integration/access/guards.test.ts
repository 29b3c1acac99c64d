/**
 * Forged identities, privilege escalation and overly expensive policies, on a running cluster. Misbehaving webhooks are
 * tested in admission-webhooks.test.ts.
 */
import { createHmac, generateKeyPairSync, sign } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { onCluster, type ClusterTestContext } from '../../harness/cluster/on-cluster.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { until } from '../../harness/deadlines.js';

/**
 * A requested token is valid for at least ten minutes, so a second cluster accepts tokens that the test signs with its
 * own key.
 */
const ownKey = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
const folder = mkdtempSync(join(tmpdir(), 'troupe-guards-'));
const keyFile = join(folder, 'tokens.key');
writeFileSync(keyFile, ownKey.export({ type: 'pkcs8', format: 'pem' }));
test.after.always(() => rmSync(folder, { recursive: true }));

const check = await onCluster();
const withOwnKey = await onCluster({ flags: ['--service-account-signing-key-file', keyFile] });

const WHO = '/apis/authentication.k8s.io/v1/selfsubjectreviews';
const encoded = (value: unknown) => Buffer.from(JSON.stringify(value)).toString('base64url');
const decoded = (part: string) => JSON.parse(Buffer.from(part, 'base64url').toString());

/**
 * Creates the service account `ci`. Returns its token, and a function that sends a request with that or another token
 * and returns the status and message.
 */
async function asBearer({ k, troupe }: ClusterTestContext) {
  await k.ok('create serviceaccount ci');
  const own = (await k.ok('create token ci')).trim();
  const api = rawApi(troupe.kubeconfig);
  const ask = async (method: string, path: string, body?: object, token = own, type?: string) => {
    const headers = { authorization: `Bearer ${token}` };
    const options = { anonymous: true, headers, ...(type !== undefined && { type }) };
    const answer = await api(method, path, body && JSON.stringify(body), options);
    return { status: answer.status, said: String(answer.body.message ?? answer.body.status?.userInfo?.username ?? '') };
  };
  return { own, ask };
}

check('a token that is altered, foreign or for another audience does not authenticate', async (t, place) => {
  const { own, ask } = await asBearer(place);
  const [header = '', body = '', signature = ''] = own.split('.');
  const mallory = generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
  const signed = (text: string) =>
    `${text}.${sign('sha256', Buffer.from(text), { key: mallory, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
  const admin = encoded({
    ...decoded(body),
    sub: 'system:serviceaccount:kube-system:clusterrole-aggregation-controller',
  });
  const secret = JSON.stringify((await rawApi(place.troupe.kubeconfig)('GET', '/openid/v1/jwks')).body);
  const hashed = `${encoded({ ...decoded(header), alg: 'HS256' })}.${body}`;
  const tokens = {
    'with another name': `${header}.${admin}.${signature}`,
    'signed by another key of the same name': signed(`${header}.${admin}`),
    'without a signature': `${encoded({ alg: 'none' })}.${admin}.`,
    'signed with the public key as a secret': `${hashed}.${createHmac('sha256', secret).update(hashed).digest('base64url')}`,
    'for another audience': (await place.k.ok('create token ci --audience=vault')).trim(),
    'that is none': 'a.b.c',
  };
  for (const [what, token] of Object.entries(tokens))
    t.deepEqual(await ask('POST', WHO, {}, token), { status: 401, said: 'Unauthorized' }, what);
  t.deepEqual(await ask('POST', WHO, {}), { status: 201, said: `system:serviceaccount:${place.namespace}:ci` });
  await place.k.ok('delete serviceaccount ci');
  t.deepEqual(await ask('POST', WHO, {}), { status: 401, said: 'Unauthorized' }, 'the service account was deleted');
});

withOwnKey('a token that has expired or is not yet valid does not authenticate', async (t, place) => {
  const { own, ask } = await asBearer(place);
  const [header = '', body = ''] = own.split('.');
  const claims = decoded(body);
  const movedBy = (seconds: number) => {
    const times = Object.fromEntries(['iat', 'nbf', 'exp'].map((name) => [name, claims[name] + seconds]));
    const text = `${header}.${encoded({ ...claims, ...times })}`;
    return `${text}.${sign('sha256', Buffer.from(text), { key: ownKey, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
  };
  const lifeSeconds = claims.exp - claims.iat;
  const known = { status: 201, said: `system:serviceaccount:${place.namespace}:ci` };
  t.deepEqual(
    await ask('POST', WHO, {}, movedBy(-lifeSeconds / 2)),
    known,
    'a re-signed token is accepted while it is valid',
  );
  const options = { anonymous: true, headers: { authorization: `Bearer ${movedBy(-lifeSeconds - 61)}` } };
  const ended = await rawApi(place.troupe.kubeconfig)('POST', WHO, '{}', options);
  const refusal = { status: 'Failure', message: 'Unauthorized', reason: 'Unauthorized', code: 401 };
  t.deepEqual([ended.status, ended.body], [401, { kind: 'Status', apiVersion: 'v1', metadata: {}, ...refusal }]);
  t.deepEqual(await ask('POST', WHO, {}, movedBy(lifeSeconds)), { status: 401, said: 'Unauthorized' });
  t.deepEqual(await ask('POST', WHO, {}), known);
});

check('front proxy headers are ignored without its certificate', async (t, { troupe }) => {
  const api = rawApi(troupe.kubeconfig);
  const headers = { 'x-remote-user': 'kubernetes-admin', 'x-remote-group': 'system:masters' };
  const secrets = '/api/v1/namespaces/kube-system/secrets';
  const { status, body } = await api('GET', secrets, undefined, { anonymous: true, headers });
  t.deepEqual([status, body.message], [401, 'Unauthorized']);
  const known = await api('POST', WHO, '{}', { headers: { 'x-remote-user': 'jane' } });
  t.is(known.body.status.userInfo.username, 'kubernetes-admin', 'a client with a certificate keeps its own identity');
});

check('an account that may write roles and bindings cannot escalate its permissions', async (t, place) => {
  const { k, namespace } = place;
  const { ask } = await asBearer(place);
  await k.ok(
    'create role keeper --verb=create,patch --resource=roles.rbac.authorization.k8s.io,rolebindings.rbac.authorization.k8s.io',
  );
  await k.ok(`create rolebinding keeper --role=keeper --serviceaccount=${namespace}:ci`);
  const apiGroup = 'rbac.authorization.k8s.io';
  const where = `/apis/${apiGroup}/v1/namespaces/${namespace}`;
  const binding = (name: string, roleRef: object) => ({
    apiVersion: `${apiGroup}/v1`,
    kind: 'RoleBinding',
    metadata: { name },
    subjects: [{ kind: 'ServiceAccount', name: 'ci' }],
    roleRef: { apiGroup, ...roleRef },
  });
  const rules = [{ apiGroups: [''], resources: ['secrets'], verbs: ['get'] }];
  const role = { apiVersion: `${apiGroup}/v1`, kind: 'Role', metadata: { name: 'more' }, rules };
  const groups = `["system:serviceaccounts" "system:serviceaccounts:${namespace}" "system:authenticated"]`;
  const why = `user "system:serviceaccount:${namespace}:ci" (groups=${groups}) is attempting to grant RBAC permissions not currently held:\n`;
  const merge = 'application/merge-patch+json';
  const tried = [
    await ask('POST', `${where}/rolebindings`, binding('all', { kind: 'ClusterRole', name: 'cluster-admin' })),
    await ask('POST', `${where}/roles`, role),
    await ask('PATCH', `${where}/roles/keeper`, { rules }, undefined, merge),
  ];
  for (const { status, said } of tried) {
    t.is(status, 403);
    t.true(said.includes(why), said);
  }
  const token = await ask('POST', `/api/v1/namespaces/${namespace}/serviceaccounts/default/token`, { spec: {} });
  t.is(token.status, 403, 'it cannot get a token for another account');
  t.is((await ask('GET', `/api/v1/namespaces/${namespace}/secrets`)).status, 403);
  const held = binding('same', { kind: 'Role', name: 'keeper' });
  t.is((await ask('POST', `${where}/rolebindings`, held)).status, 201, 'it can grant permissions that it holds');
});

check('a policy that exceeds its cost limit denies its write, and does not delay other writes', async (t, place) => {
  const { k, namespace, troupe } = place;
  const list = 'object.data.list.split(",")';
  const endless = `${list}.all(a, ${list}.all(b, ${list}.all(c, a + b + c != "!")))`;
  const long = 'variables.few.all(a, variables.few.all(b, a != "!"))';
  const apiVersion = 'admissionregistration.k8s.io/v1';
  const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }];
  const variables = [{ name: 'few', expression: 'object.data.few.split(",")' }];
  const policy = (name: string, expressions: readonly string[], suffixes = ['']) => {
    const matchConstraints = { resourceRules, objectSelector: { matchLabels: { policy: name } } };
    const spec = { matchConstraints, variables, validations: expressions.map((expression) => ({ expression })) };
    const binding = (suffix: string) => ({
      apiVersion,
      kind: 'ValidatingAdmissionPolicyBinding',
      metadata: { name: name + suffix },
      spec: { policyName: name, validationActions: ['Deny'] },
    });
    return [...suffixes.map(binding), { apiVersion, kind: 'ValidatingAdmissionPolicy', metadata: { name }, spec }];
  };
  // Each binding has its own cost budget, so this write takes many more event loop turns than the others.
  await k.apply(...policy('endless', [endless]), ...policy('long', Array(40).fill(long), ['', '-2', '-3', '-4']));

  const api = rawApi(troupe.kubeconfig);
  const numbers = (length: number) => Array.from({ length }, (_, i) => i).join();
  const create = (metadata: object, query = '') => {
    const map = { metadata, data: { list: numbers(1_000), few: numbers(300) } };
    return api('POST', `/api/v1/namespaces/${namespace}/configmaps${query}`, JSON.stringify(map));
  };
  const under = (name: string, query?: string) => create({ name, labels: { policy: name } }, query);
  const denied = (name: string) =>
    `configmaps "${name}" is forbidden: ValidatingAdmissionPolicy '${name}' with binding '${name}' denied request: `;
  const inForce = (name: string) =>
    until(
      () => under(name, '?dryRun=All'),
      ({ status }) => status !== 201,
    );
  await Promise.all(['endless', 'long'].map(inForce));

  t.like((await under('endless')).body, {
    code: 422,
    message: `${denied('endless')}expression '${endless}' resulted in error: operation cancelled: actual cost limit exceeded`,
  });
  const others: number[] = [];
  let isJudged = false;
  const judged = under('long').finally(() => (isJudged = true));
  do others.push((await create({ generateName: 'other-' })).status);
  while (!isJudged);
  t.like((await judged).body, {
    code: 422,
    message: `${denied('long')}validation failed due to running out of cost budget, no further validation rules will be run`,
  });
  t.deepEqual([...new Set(others)], [201]);
  t.true(others.length > 2, `${others.length} other writes completed meanwhile`);
});
