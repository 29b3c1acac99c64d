/** `--enable-admission-plugins` and `--admission-control-config-file` apply to both users and controllers. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import test from 'ava';
import { deadlineFor, until } from '../../harness/deadlines.js';
import { rawApi } from '../../harness/cluster/raw-api.js';
import { removeTroupe, startTroupe } from '../../harness/cluster/troupe-process.js';

const SETTINGS = `
apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
  - name: PodSecurity
    configuration:
      apiVersion: pod-security.admission.config.k8s.io/v1
      kind: PodSecurityConfiguration
      defaults: { enforce: baseline }
      exemptions: { namespaces: [kube-system] }
  - name: ResourceQuota
    path: quota.yaml
`;
const QUOTA = `
apiVersion: apiserver.config.k8s.io/v1
kind: ResourceQuotaConfiguration
limitedResources: [{ resource: services, matchContains: [services.loadbalancers] }]
`;

const containers = [{ name: 'a', image: 'registry.example/a:1', imagePullPolicy: 'IfNotPresent' }];

test('enabled plugins check the writes of users and controllers, with the settings of the configuration file', async (t) => {
  t.timeout(deadlineFor(120_000));
  const folder = mkdtempSync(path.join(tmpdir(), 'troupe-admission-'));
  t.teardown(() => rmSync(folder, { recursive: true }));
  const file = path.join(folder, 'admission.yaml');
  writeFileSync(file, SETTINGS);
  writeFileSync(path.join(folder, 'quota.yaml'), QUOTA);
  const flags = ['--enable-admission-plugins', 'AlwaysPullImages', '--admission-control-config-file', file];
  const troupe = await startTroupe(undefined, { flags });
  t.teardown(() => removeTroupe(troupe));
  const api = rawApi(troupe.kubeconfig);
  const create = async (where: string, body: object) => {
    const answer = await api('POST', where, JSON.stringify(body));
    return answer.status < 300 ? answer.status : `${answer.status} ${answer.body.message}`;
  };
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers } };
  const spec = { replicas: 1, selector: { matchLabels: { app: 'web' } }, template };
  t.is(await create('/apis/apps/v1/namespaces/default/deployments', { metadata: { name: 'web' }, spec }), 201);
  const { body } = await until(
    () => api('GET', '/api/v1/namespaces/default/pods'),
    (answer) => answer.body.items.length > 0,
  );
  t.is(body.items[0].spec.containers[0].imagePullPolicy, 'Always');

  const near = { metadata: { name: 'near' }, spec: { hostNetwork: true, containers } };
  t.regex(
    String(await create('/api/v1/namespaces/default/pods', near)),
    /^403 pods "near" is forbidden: violates PodSecurity "baseline:latest": host namespaces \(hostNetwork=true\)/,
  );
  t.is(await create('/api/v1/namespaces/kube-system/pods', near), 201);

  const open = { metadata: { name: 'open' }, spec: { type: 'LoadBalancer', ports: [{ port: 80 }] } };
  t.is(
    await create('/api/v1/namespaces/default/services', open),
    '403 services "open" is forbidden: insufficient quota to consume: services.loadbalancers',
  );
});

const GUARD = `
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: guard.static.k8s.io }
spec:
  matchConstraints:
    resourceRules:
      - { apiGroups: [admissionregistration.k8s.io], apiVersions: [v1], operations: [DELETE], resources: ["*"] }
  validations: [{ expression: "false", message: ask the platform team }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: guard.static.k8s.io }
spec: { policyName: guard.static.k8s.io, validationActions: [Deny] }
`;

test("a policy from a file protects the API's webhooks, and the API cannot take its name", async (t) => {
  t.timeout(deadlineFor(120_000));
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-admission-'));
  t.teardown(() => rmSync(directory, { recursive: true }));
  writeFileSync(path.join(directory, 'guard.yaml'), GUARD);
  const apiVersion = 'apiserver.config.k8s.io/v1';
  const configuration = { apiVersion, kind: 'ValidatingAdmissionPolicyConfiguration', staticManifestsDir: directory };
  const plugins = [{ name: 'ValidatingAdmissionPolicy', configuration }];
  const file = path.join(directory, 'admission.conf');
  writeFileSync(file, JSON.stringify({ apiVersion, kind: 'AdmissionConfiguration', plugins }));
  const troupe = await startTroupe(undefined, { flags: ['--admission-control-config-file', file] });
  t.teardown(() => removeTroupe(troupe));
  const api = rawApi(troupe.kubeconfig);
  const webhooks = '/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations';
  const create = (name: string) => api('POST', webhooks, JSON.stringify({ metadata: { name } }));
  t.is((await create('own')).status, 201);
  t.regex((await api('DELETE', `${webhooks}/own`)).body.message, /guard.static.k8s.io.*ask the platform team/);
  t.regex((await create('own.static.k8s.io')).body.message, /reserved for static manifest-based configurations/);
});
