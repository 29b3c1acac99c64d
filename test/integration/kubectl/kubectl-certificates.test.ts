/** Certificates with kubectl: they are requested, approved and signed, and have the permissions of their groups. */
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { makeSigningRequest } from '../../../gateway/access/signing-request.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { until } from '../../harness/deadlines.js';

const check = await onCluster();

check('the holder of an issued certificate has the permissions of its groups', async (t, { k, namespace, troupe }) => {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const request = makeSigningRequest({ commonName: 'anna', organizations: ['dev'] }, privateKey);
  const spec = { request: Buffer.from(request).toString('base64'), usages: ['client auth'] };
  const signerName = 'kubernetes.io/kube-apiserver-client';
  const base = { apiVersion: 'certificates.k8s.io/v1', kind: 'CertificateSigningRequest' };
  await k.apply({ ...base, metadata: { name: namespace }, spec: { ...spec, signerName, expirationSeconds: 3600 } });
  t.regex(await k.ok('get csr'), new RegExp(`^${namespace} +\\d+s +${signerName} +\\S+ +60m +Pending$`, 'm'));
  await k.ok(`certificate approve ${namespace}`);
  const { status } = await until(
    () => k.get(`csr ${namespace}`),
    (object) => object.status.certificate,
  );
  t.regex(await k.ok(`get csr ${namespace}`), / Approved,Issued$/m);

  const file = (name: string, text: string | Buffer) => {
    const place = path.join(troupe.dataDirectory, name);
    writeFileSync(place, text, { mode: 0o600 });
    return place;
  };
  const certificate = file('anna.crt', Buffer.from(status.certificate, 'base64'));
  const key = file('anna.key', privateKey.export({ type: 'pkcs8', format: 'pem' }));
  const anna = ['--kubeconfig', file('anna.kubeconfig', await k.ok('config view --raw --minify'))];
  await k.ok(['config', 'unset', 'users', ...anna]);
  const { contexts } = JSON.parse(await k.ok(['config', 'view', '-o', 'json', ...anna]));
  const files = [`--client-certificate=${certificate}`, `--client-key=${key}`];
  await k.ok(['config', 'set-credentials', contexts[0].context.user, ...files, ...anna]);
  const whoami = JSON.parse(await k.ok(['auth', 'whoami', '-o', 'json', ...anna]));
  t.like(whoami.status.userInfo, { username: 'anna', groups: ['dev', 'system:authenticated'] });
  t.regex(await k.fails(['get', 'pods', ...anna]), /User "anna" cannot list resource "pods"/);
  await k.ok('create rolebinding dev --clusterrole=view --group=dev');
  t.is(await k.ok(['get', 'pods', ...anna]), '');
});

check(
  'a bootstrap token authenticates, signs cluster-info, and is deleted when it expires',
  async (t, { k, troupe }) => {
    const [id, secret] = ['abcdef', '0123456789abcdef'];
    const expiringIn = (ms: number) => ({ expiration: new Date(Date.now() + ms).toISOString() });
    const usages = { 'usage-bootstrap-authentication': 'true', 'usage-bootstrap-signing': 'true' };
    await k.in('kube-system').apply({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name: `bootstrap-token-${id}` },
      type: 'bootstrap.kubernetes.io/token',
      stringData: { 'token-id': id, 'token-secret': secret, ...expiringIn(3_600_000), ...usages },
    });
    const ask = async (token: string) => {
      const options = { anonymous: true, headers: { authorization: `Bearer ${token}` } };
      const answer = await rawApi(troupe.kubeconfig)(
        'POST',
        '/apis/authentication.k8s.io/v1/selfsubjectreviews',
        '{}',
        options,
      );
      return answer.status === 201 ? answer.body.status.userInfo : answer.status;
    };
    t.like(await ask(`${id}.${secret}`), {
      username: `system:bootstrap:${id}`,
      groups: ['system:bootstrappers', 'system:authenticated'],
    });
    t.is(await ask(`${id}.0123456789abcdee`), 401);
    const review = JSON.stringify({ spec: { token: `${id}.${secret}` } });
    const reviewed = await rawApi(troupe.kubeconfig)('POST', '/apis/authentication.k8s.io/v1/tokenreviews', review);
    t.like(reviewed.body.status, { authenticated: true, user: { username: `system:bootstrap:${id}` } });
    const info = () => k.in('kube-public').get('configmap cluster-info');
    await until(info, ({ data }) => data[`jws-kubeconfig-${id}`]);
    const patch = JSON.stringify({ stringData: expiringIn(3_000) });
    await k.in('kube-system').ok(['patch', 'secret', `bootstrap-token-${id}`, '-p', patch]);
    await until(info, ({ data }) => data[`jws-kubeconfig-${id}`] === undefined);
    await until(
      () => k.in('kube-system').run(`get secret bootstrap-token-${id}`),
      ({ stderr }) => stderr.includes('NotFound'),
    );
    t.is(await ask(`${id}.${secret}`), 401);
  },
);
