import test, { type ExecutionContext } from 'ava';
import { RbacAuthorizer } from '../../../../../gateway/access/rbac/rbac-authorizer.js';
import { SignerCheck } from '../../../../../gateway/access/rbac/signer-check.js';
import { LiveViews } from '../../../../../runtime/views/live-views.js';
import { ApiStage } from '../../../../harness/stage/api-stage.js';
import { aCertificateRequest } from '../../../../harness/fixtures/certificate-request.js';
import { minimalObjects } from '../../../../harness/fixtures/minimal-objects.js';
import { FIXED_CA } from '../../../../../simulator/cluster/stand-ins.js';

const GROUP = 'certificates.k8s.io';
const REQUESTS = `/apis/${GROUP}/v1/certificatesigningrequests`;
const ROLES = '/apis/rbac.authorization.k8s.io/v1';
const JANE = { 'impersonate-user': 'jane', 'content-type': 'application/merge-patch+json' };
const SIGNER = 'example.com/own';

const aRequest = (name: string, signerName: string, groups: readonly string[] = []) => ({
  apiVersion: `${GROUP}/v1`,
  kind: 'CertificateSigningRequest',
  metadata: { name },
  spec: { request: aCertificateRequest('anna', { groups }), signerName, usages: ['client auth'] },
});

const conditions = (...types: string[]) => ({
  status: { conditions: types.map((type) => ({ type, status: 'True', reason: 'Test' })) },
});

/** Jane may write both subresources. `verbs` are her permissions for `signer`. */
async function start(t: ExecutionContext, verbs: readonly string[], signer: string) {
  const authorizer = new RbacAuthorizer();
  const api = await ApiStage.start(t, { plugins: [new SignerCheck(authorizer)], authorizer });
  await authorizer.follow(new LiveViews(api.stage.controlPlane.caches));
  const resources = ['certificatesigningrequests/approval', 'certificatesigningrequests/status'];
  const rules = [{ apiGroups: [GROUP], resources, verbs: ['patch'] }];
  const more = { apiGroups: [GROUP], resources: ['signers'], resourceNames: [signer], verbs };
  await api.ok('POST', `${ROLES}/clusterroles`, { metadata: { name: 'own' }, rules: [...rules, more] });
  const subjects = [{ kind: 'User', name: 'jane' }];
  const roleRef = { kind: 'ClusterRole', name: 'own' };
  await api.ok('POST', `${ROLES}/clusterrolebindings`, { metadata: { name: 'own' }, roleRef, subjects });
  await api.ok('POST', REQUESTS, aRequest('one', SIGNER));
  return async (subresource: string, body: object) => {
    const answer = await api.request('PATCH', `${REQUESTS}/one/${subresource}`, body, JANE);
    return answer.status === 200 ? 200 : `${answer.status} ${answer.body.message}`;
  };
}

const refused = (verb: string) =>
  `403 certificatesigningrequests.certificates.k8s.io "one" is forbidden: user not permitted to ${verb} requests with signerName "${SIGNER}"`;

for (const [verbs, signer, approval, status] of [
  [['approve'], SIGNER, 200, refused('sign')],
  [['sign'], SIGNER, refused('approve'), 200],
  [['approve', 'sign'], 'example.com/*', 200, 200],
  [['approve', 'sign'], 'example.com/other', refused('approve'), refused('sign')],
  [['approve', 'sign'], 'example.org/*', refused('approve'), refused('sign')],
] as const) {
  test(`permission to ${verbs.join(' and ')} for ${signer} applies only to those verbs and signers`, async (t) => {
    const asJane = await start(t, verbs, signer);
    t.is(await asJane('status', conditions('Failed')), status);
    t.is(await asJane('approval', conditions('Failed', 'Approved')), approval);
    t.is(await asJane('status', { metadata: { labels: { a: 'b' } } }), 200);
  });
}

test('a client CSR for system:masters is forbidden, even for an administrator', async (t) => {
  const api = await ApiStage.start(t, {});
  const client = 'kubernetes.io/kube-apiserver-client';
  const answer = await api.request('POST', REQUESTS, aRequest('more', client, ['dev', 'system:masters']));
  const why = 'use of kubernetes.io/kube-apiserver-client signer with system:masters group is not allowed';
  t.is(answer.body.message, `certificatesigningrequests.certificates.k8s.io "more" is forbidden: ${why}`);
  t.is(answer.status, 403);
  t.is((await api.request('POST', REQUESTS, aRequest('less', client, ['dev']))).status, 201);
});

test("a signer's trust bundle needs the verb attest, and its pod certificates the verb sign", async (t) => {
  const authorizer = new RbacAuthorizer();
  const api = await ApiStage.start(t, { plugins: [new SignerCheck(authorizer)], authorizer });
  await authorizer.follow(new LiveViews(api.stage.controlPlane.caches));
  const rules = [
    { apiGroups: [GROUP], resources: ['clustertrustbundles', 'podcertificaterequests/status'], verbs: ['*'] },
    { apiGroups: [GROUP], resources: ['signers'], resourceNames: [SIGNER], verbs: ['attest', 'sign'] },
  ];
  await api.ok('POST', `${ROLES}/clusterroles`, { metadata: { name: 'own' }, rules });
  const binding = { roleRef: { kind: 'ClusterRole', name: 'own' }, subjects: [{ kind: 'User', name: 'jane' }] };
  await api.ok('POST', `${ROLES}/clusterrolebindings`, { metadata: { name: 'own' }, ...binding });
  const publish = async (name: string, signerName: string) => {
    const bundle = { metadata: { name }, spec: { signerName, trustBundle: FIXED_CA } };
    const answer = await api.request('POST', `/apis/${GROUP}/v1/clustertrustbundles`, bundle, {
      'impersonate-user': 'jane',
    });
    return answer.status;
  };
  t.is(await publish('plain', ''), 201);
  t.is(await publish('example.com:own:a', SIGNER), 201);
  t.is(await publish('example.com:other:a', 'example.com/other'), 403);
  const deny = async (name: string, signerName: string) => {
    const requests = `/apis/${GROUP}/v1/namespaces/default/podcertificaterequests`;
    const { spec, status } = minimalObjects[`podcertificaterequests.${GROUP}`]!;
    await api.ok('POST', requests, { metadata: { name }, spec: { ...(spec as object), signerName } });
    return (await api.request('PATCH', `${requests}/${name}/status`, { status }, JANE)).status;
  };
  t.deepEqual([await deny('a', SIGNER), await deny('b', 'example.com/other')], [200, 403]);
});
