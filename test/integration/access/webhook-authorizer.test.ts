/** `--authorization-config`: a webhook authorizer is consulted first, and RBAC after it. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { json } from 'node:stream/consumers';
import test, { type ExecutionContext } from 'ava';
import { deadlineFor } from '../../harness/deadlines.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { tlsFiles } from '../../harness/fixtures/tls-files.js';
import { removeTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';

/**
 * Starts a webhook that allows jane everything except Secrets. Returns the directory with the configuration files that
 * refer to it.
 */
async function companyRules(t: ExecutionContext): Promise<string> {
  const { certificatePem: cert, keyPem, caPem } = await tlsFiles();
  const server = createServer({ cert, key: keyPem }, (request, response) => {
    void json(request).then((review) => {
      const { spec } = review as { spec: { user: string; resourceAttributes?: { resource: string } } };
      const denied = spec.resourceAttributes?.resource === 'secrets';
      response.end(JSON.stringify({ status: { allowed: !denied && spec.user === 'jane', denied, reason: 'company' } }));
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-authorizer-'));
  t.teardown(() => {
    server.closeAllConnections();
    server.close();
    rmSync(folder, { recursive: true });
  });
  const { port } = server.address() as AddressInfo;
  const ca = Buffer.from(caPem).toString('base64');
  const cluster = { server: `https://127.0.0.1:${port}/authorize`, 'certificate-authority-data': ca };
  const kubeConfigFile = path.join(folder, 'kubeconfig.json');
  writeFileSync(kubeConfigFile, JSON.stringify({ clusters: [{ name: 'company', cluster }] }));
  const connectionInfo = { type: 'KubeConfigFile', kubeConfigFile };
  const webhook = { timeout: '3s', subjectAccessReviewVersion: 'v1', failurePolicy: 'Deny', connectionInfo };
  const authorizers = [
    { type: 'Webhook', name: 'company', webhook },
    { type: 'RBAC', name: 'rbac' },
  ];
  const file = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AuthorizationConfiguration', authorizers };
  writeFileSync(path.join(folder, 'authorization.json'), JSON.stringify(file));
  return folder;
}

test('a webhook allows and denies before RBAC does', async (t) => {
  t.timeout(deadlineFor(90_000));
  const folder = await companyRules(t);
  const flags = ['--authorization-config', path.join(folder, 'authorization.json')];
  const troupe = await startTroupe(undefined, { flags });
  t.teardown(() => removeTroupe(troupe));
  const api = rawApi(troupe.kubeconfig);
  const as = async (user: string, resource: string) => {
    const answer = await api('GET', `/api/v1/namespaces/default/${resource}`, undefined, {
      headers: { 'impersonate-user': user },
    });
    return answer.status === 200 ? 200 : String(answer.body.message);
  };
  t.is(await as('jane', 'pods'), 200);
  t.regex(String(await as('jane', 'secrets')), /User "jane" cannot list resource "secrets" .*: company$/);
  t.regex(String(await as('joe', 'pods')), /User "joe" cannot list resource "pods"/);

  // The `authorizer` of an admission policy gets the same decisions.
  const expression = "authorizer.group('').resource(object.data.what).check('get').allowed()";
  const rule = { operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] };
  const spec = { matchConstraints: { resourceRules: [rule] }, validations: [{ expression, message: 'not for you' }] };
  const policies = '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic';
  const metadata = { name: 'p' };
  const made = await api('POST', `${policies}ies`, JSON.stringify({ metadata, spec }));
  t.is(made.status, 201, made.body.message);
  const bound = { metadata, spec: { policyName: 'p', validationActions: ['Deny'] } };
  t.is((await api('POST', `${policies}ybindings`, JSON.stringify(bound))).status, 201);
  const create = (name: string, what: string) =>
    api('POST', '/api/v1/namespaces/default/configmaps', JSON.stringify({ metadata: { name }, data: { what } }), {
      headers: { 'impersonate-user': 'jane' },
    });
  t.is((await create('a', 'pods')).status, 201);
  t.regex((await create('b', 'secrets')).body.message, /denied request: not for you$/);
});
