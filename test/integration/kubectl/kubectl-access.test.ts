/** Roles, bindings, certificates and reviews, created and displayed with the real kubectl. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { until } from '../../harness/deadlines.js';
import { aCertificateRequest } from '../../harness/fixtures/certificate-request.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { rawApi } from '../../harness/cluster/raw-api.js';

const check = await onCluster({ nodes: 1 });

check('roles and bindings can be created, listed and described', async (t, { k, namespace }) => {
  await k.ok('create role reader --verb=get,list --resource=pods,deployments.apps');
  const { rules } = await k.get('role reader');
  t.deepEqual(rules, [
    { verbs: ['get', 'list'], apiGroups: [''], resources: ['pods'] },
    { verbs: ['get', 'list'], apiGroups: ['apps'], resources: ['deployments'] },
  ]);
  await k.ok('create rolebinding readers --role=reader --user=anna --serviceaccount=default:robot');
  t.regex(await k.ok('get rolebindings -o wide'), /^readers +Role\/reader +\d+s +anna +default\/robot$/m);
  t.regex(await k.ok('describe role reader'), /^ {2}deployments.apps +\[\] +\[\] +\[get list\]$/m);
  t.regex(await k.ok('describe rolebinding readers'), /^ {2}ServiceAccount +robot +default$/m);
  const name = `${namespace}-all`;
  await k.ok(`create clusterrole ${name} --verb=get --non-resource-url=/metrics`);
  await k.ok(`create clusterrolebinding ${name} --clusterrole=${name} --group=staff`);
  t.regex(await k.ok(`describe clusterrolebinding ${name}`), /^ {2}Group +staff/m);
  t.regex(await k.fails(`create clusterrole ${name} --verb=get --resource=pods`), /already exists/);
  await k.ok(`delete clusterrole,clusterrolebinding ${name}`);
});

check(
  'auth reconcile adds what is missing, and recreates a binding whose role has changed',
  async (t, { k, troupe, namespace }) => {
    const file = path.join(troupe.dataDirectory, 'rbac.yaml');
    const group = 'rbac.authorization.k8s.io';
    const write = (verbs: string, role: string) =>
      writeFileSync(
        file,
        `apiVersion: ${group}/v1\nkind: Role\nmetadata: {name: r, namespace: ${namespace}}\nrules: [{apiGroups: [""], resources: [pods], verbs: [${verbs}]}]\n---\n` +
          `apiVersion: ${group}/v1\nkind: RoleBinding\nmetadata: {name: b, namespace: ${namespace}}\nroleRef: {apiGroup: ${group}, kind: Role, name: ${role}}\nsubjects: [{kind: User, name: u}]\n`,
      );
    write('get', 'r');
    t.regex(await k.ok(`auth reconcile -f ${file}`), /^role.rbac.authorization.k8s.io\/r reconciled$/m);
    write('list', 'other');
    await k.ok(`auth reconcile -f ${file}`);
    t.deepEqual(
      (await k.get('role r')).rules.flatMap(({ verbs }: { verbs: string[] }) => verbs),
      ['get', 'list'],
    );
    t.is((await k.get('rolebinding b')).roleRef.name, 'other');
  },
);

check('the default roles exist, with their aggregated rules', async (t, { k }) => {
  const names = await until(
    () => k.ok('get clusterroles -o name'),
    (list) => list.includes('/view\n'),
  );
  t.true(names.includes('clusterrole.rbac.authorization.k8s.io/system:node\n'));
  t.regex(await k.ok('describe clusterrole view'), /^ {2}deployments.apps +\[\] +\[\] +\[get list watch\]$/m);
  t.regex(await k.ok('get apiservices'), /^v1.apps +Local +True +\d+/m);
});

check('auth can-i --list lists all permissions', async (t, { k }) => {
  t.regex(await k.ok('auth can-i --list'), /^\*\.\* +\[\] +\[\] +\[\*\]$/m);
});

check('a CertificateSigningRequest can be approved or denied, but not both', async (t, { k, namespace }) => {
  const aRequest = (name: string) => ({
    apiVersion: 'certificates.k8s.io/v1',
    kind: 'CertificateSigningRequest',
    metadata: { name },
    spec: {
      request: aCertificateRequest('anna'),
      signerName: 'kubernetes.io/kube-apiserver-client',
      usages: ['client auth'],
    },
  });
  const [good, bad] = [`${namespace}-good`, `${namespace}-bad`];
  await k.apply(aRequest(good), aRequest(bad));
  t.regex(
    await k.ok('get csr'),
    new RegExp(`^${good} +\\d+s +kubernetes.io/kube-apiserver-client +\\S+ +<none> +Pending$`, 'm'),
  );
  await k.ok(`certificate approve ${good}`);
  await k.ok(`certificate deny ${bad}`);
  const [condition] = (await k.get(`csr ${good}`)).status.conditions;
  t.deepEqual([condition.type, condition.reason], ['Approved', 'KubectlApprove']);
  t.truthy(condition.lastTransitionTime);
  t.regex(await k.ok(`describe csr ${bad}`), /^Status: +Denied$/m);
  t.regex(await k.fails(`certificate deny ${good}`), /mutually exclusive|already Approved/);
  await k.ok(`delete csr ${good} ${bad}`);
});

check('webhooks, policies and devices are stored, shown, described and explained', async (t, { k, namespace }) => {
  const name = `${namespace}.example.com`;
  const admission = 'admissionregistration.k8s.io/v1';
  const rule = { operations: ['CREATE'], apiGroups: ['example.com'], apiVersions: ['v1'], resources: ['things'] };
  const webhook = {
    name,
    clientConfig: { url: 'https://hook.example.com' },
    rules: [rule],
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  };
  const spec = { matchConstraints: { resourceRules: [rule] }, validations: [{ expression: 'true' }] };
  await k.apply(
    { apiVersion: admission, kind: 'ValidatingWebhookConfiguration', metadata: { name }, webhooks: [webhook] },
    { apiVersion: admission, kind: 'ValidatingAdmissionPolicy', metadata: { name }, spec },
    { apiVersion: 'resource.k8s.io/v1', kind: 'DeviceClass', metadata: { name }, spec: {} },
  );
  t.regex(await k.ok('get validatingwebhookconfigurations'), new RegExp(`^${name} +1 +\\d+s$`, 'm'));
  t.regex(await k.ok(`describe validatingadmissionpolicy ${name}`), /Match Policy: +Equivalent/);
  t.regex(await k.ok('explain resourceslice.spec.devices.taints'), /effect\t<string> -required-/);
  t.regex(await k.ok('api-resources --categories=api-extensions -o name'), /^mutatingadmissionpolicies\./m);
  await k.ok(`delete validatingwebhookconfiguration,validatingadmissionpolicy,deviceclass ${name}`);
});

check(
  'a Secret for a service account gets a token, which is valid only while it exists',
  async (t, { k, namespace, troupe }) => {
    await k.ok('create serviceaccount robot');
    const metadata = { name: 'robot', annotations: { 'kubernetes.io/service-account.name': 'robot' } };
    await k.apply({ apiVersion: 'v1', kind: 'Secret', metadata, type: 'kubernetes.io/service-account-token' });
    const { data } = await until(
      () => k.get('secret robot'),
      (secret) => Boolean(secret.data?.token),
    );
    t.is(Buffer.from(data.namespace, 'base64').toString(), namespace);
    const token = Buffer.from(data.token, 'base64').toString();
    const review = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenReview', spec: { token } };
    const statusOf = async () =>
      (await rawApi(troupe.kubeconfig)('POST', '/apis/authentication.k8s.io/v1/tokenreviews', JSON.stringify(review)))
        .body.status;
    t.is((await statusOf()).user.username, `system:serviceaccount:${namespace}:robot`);
    await until(
      () => k.get('secret robot'),
      (secret) => secret.metadata.labels?.['kubernetes.io/legacy-token-last-used'] !== undefined,
    );
    await k.ok('label secret robot kubernetes.io/legacy-token-invalid-since=2026-01-01');
    t.falsy((await statusOf()).authenticated);
    await k.ok('label secret robot kubernetes.io/legacy-token-invalid-since-');
    t.true((await statusOf()).authenticated);
    await k.ok('delete serviceaccount robot');
    await until(
      () => k.ok('get secrets -o name'),
      (names) => names === '',
    );
    t.falsy((await statusOf()).authenticated);
  },
);

check('a ClusterRole that aggregates others has their rules', async (t, { k, namespace }) => {
  const [whole, part] = [`${namespace}-whole`, `${namespace}-part`];
  await k.ok(`create clusterrole ${whole} --aggregation-rule=part-of=${whole}`);
  await k.ok(`create clusterrole ${part} --verb=get --resource=pods`);
  await k.ok(`label clusterrole ${part} part-of=${whole}`);
  const { rules } = await until(
    () => k.get(`clusterrole ${whole}`),
    (role) => role.rules?.length > 0,
  );
  t.deepEqual(rules, [{ apiGroups: [''], resources: ['pods'], verbs: ['get'] }]);
  await k.ok(`delete clusterrole ${whole} ${part}`);
});
