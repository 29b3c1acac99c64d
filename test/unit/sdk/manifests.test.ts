import { readFileSync } from 'node:fs';
import path from 'node:path';
import test from 'ava';
import { describeAccess } from '../../../cli/commands/extension/describe-access.js';
import { chooseImage, PUBLIC_IMAGE } from '../../../cli/commands/extension/node-image.js';
import { resolveSettings } from '../../../cli/commands/extension/pod-settings.js';
import type { KubeObject, Node as NodeObject } from '../../../schemas/meta/object.js';
import { admission, Deployment, kind, Node, operator, resource, Secret, s } from '../../../sdk/index.js';
import { permissionsOf } from '../../../sdk/manifests/permissions.js';
import { validateExtension, validateName } from '../../../sdk/manifests/validate-extension.js';
import { workloadManifests } from '../../../sdk/manifests/workload-manifests.js';
import { loadExtension } from '../../../sdk/process/load-extension.js';
import { Project } from '../../harness/fixtures/sdk-project.js';

const cleaning = { name: 'a', namespaces: ['shop'], reconcile() {}, finalize() {} };

test('an operator that is restricted to namespaces has no permission on a foreign kind outside them', (t) => {
  const clusterWide = (extension: unknown) =>
    permissionsOf(validateExtension(extension)).flatMap((one) => (one.namespace ? [] : [one.resource]));
  t.deepEqual(clusterWide(operator(Secret, cleaning)), []);
  t.deepEqual(clusterWide(operator(resource('a.dev/v1', 'Site', { spec: s.object({}) }), cleaning)), ['sites']);
});

test('deploy warns of an operator that can only change workloads', (t) => {
  t.regex(describeAccess(operator(Deployment, cleaning)).join('\n'), /can create or change pods/);
});

test('a rule that could keep its own nodes from starting, or that would never be called, is refused', (t) => {
  const rule = { name: 'a', failurePolicy: 'Fail', validate: () => undefined } as const;
  t.throws(() => validateExtension(admission(Node, rule)), { message: /no node could join/ });
  validateExtension(admission(Node, { ...rule, operations: ['DELETE'] }));
  validateExtension(admission(Node, { ...rule, failurePolicy: 'Ignore' }));
  const Webhook = kind('admissionregistration.k8s.io/v1', 'MutatingWebhookConfiguration', { namespaced: false });
  t.throws(() => validateExtension(admission(Webhook, rule)), { message: /calls no webhook/ });
  t.throws(() => validateName('default'), { message: /reserved/ });
});

test('a setting that would have no effect is refused', (t) => {
  const rule = { name: 'a', failurePolicy: 'Fail', mutate() {} } as const;
  t.throws(() => validateExtension(admission(Secret, { ...rule, operations: ['DELETE'] })), { message: /never runs/ });
  t.throws(() => validateExtension({ ...admission(Secret, rule), validate: 'no' }), { message: /must be a function/ });
  t.throws(() => validateExtension({ ...operator(Secret, cleaning), deletes: 'no' }), { message: /true or false/ });
});

test('a pod setting that is omitted keeps its deployed value, and an impossible one is refused', (t) => {
  const settings = resolveSettings({ image: 'mirror.example/node:24', memory: '1Gi' });
  const workload = { files: new Map(), command: [], image: 'any', settings };
  const deployed = workloadManifests(operator(Secret, cleaning), workload).at(-1) as unknown as KubeObject;
  t.like(resolveSettings({ cpu: '2' }, deployed), { image: 'mirror.example/node:24', memory: '1Gi', cpu: '2' });
  t.like(resolveSettings({ image: '', memory: '2Gi' }, deployed), { image: undefined, memory: '2Gi' });
  for (const memory of ['512', '512m', '512MB', '-1Gi', ''])
    t.throws(() => resolveSettings({ memory }), { message: /--memory must be a quantity of at least 64Mi/ });
  t.throws(() => resolveSettings({ cpu: '0' }), { message: /--cpu/ });
});

test("the image is built only for a single real node of Troupe's on this machine", (t) => {
  const project = new Project(t);
  project.write('machine.json', '{ "runtime": "containerd" }');
  project.write('cluster-id', 'a1b2c3\n');
  const options = { kubeconfig: project.write('admin.kubeconfig', '') };
  const bootID = process.platform === 'linux' ? readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim() : '';
  const own = { bootID, kubeletVersion: 'v1.37.0+troupe.0.2.0', containerRuntimeVersion: 'containerd://2' };
  const imageFor = (...changes: readonly object[]) => {
    const nodes = changes.map((change) => ({ metadata: {}, status: { nodeInfo: { ...own, ...change } } }));
    return chooseImage(nodes as unknown as NodeObject[], undefined, options).image;
  };
  if (bootID) t.regex(imageFor({}, { containerRuntimeVersion: 'simulated://1' }), /^troupe\.invalid\//);
  for (const changes of [[{}, {}], [{ bootID: 'other' }], [{ kubeletVersion: 'v1.37.0+k3s1' }]])
    t.is(imageFor(...changes), PUBLIC_IMAGE);
});

test('each new operator has its own kind, and an existing tsconfig.json gets advice', async (t) => {
  const project = new Project(t);
  project.write('tsconfig.json', '{}');
  for (const [name, expected] of Object.entries({ 'web-shop-2': 'WebShop2', service: 'CustomService' })) {
    t.regex(await project.ok(`troupe extension new ${name}`), /add to compilerOptions .*index\.d\.ts/);
    const { extension } = await loadExtension(path.join(project.directory, `${name}.ts`));
    t.like(extension, { name, kind: { kind: expected } });
  }
});
