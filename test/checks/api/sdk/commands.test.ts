/** `troupe extension` against a real API server, without containers. */
import { Crd } from '../../../../cli/commands/extension/extension-cluster.js';
import { ConfigMap, Deployment, kind, Node, Pod, Service } from '../../../../sdk/index.js';
import { ScoringPolicy } from '../../../../sdk/manifests/names.js';
import { until } from '../../../harness/deadlines.js';
import { scriptOf } from '../../../harness/manual.js';
import { type ExtensionStage, kubernetesPrograms, onExtensionStage } from './extension-stage.js';
import { exampleText, Project, TUTORIAL } from '../../../harness/fixtures/sdk-project.js';

const check = onExtensionStage();
const Preview = kind<{ spec: object }>('example.dev/v1', 'Preview');
const labels = { app: 'web' };
const spec = {
  replicas: 0,
  selector: { matchLabels: labels },
  template: { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'nginx:1.29' }] } },
};

/** The API server learns of a webhook a moment after it is configured. */
const untilRejected = (write: () => Promise<unknown>) =>
  until(
    () =>
      write().then(
        () => '',
        (error: Error) => error.message,
      ),
    Boolean,
  );
const createUnowned = (stage: ExtensionStage) =>
  stage.create(Deployment, Deployment.of('', { metadata: { generateName: 'unowned-' }, spec }));

check("the tutorial's operator runs, deletes an expired object, and is removed", async (t, stage) => {
  const project = new Project(t, stage.kubeconfig);
  t.regex(await project.ok(scriptOf(TUTORIAL, 'Write an operator')), /^Created preview\.ts and tsconfig\.json/);
  t.regex(await project.fails('troupe extension new preview'), /preview\.ts already exists/);
  const running = project.start(scriptOf(TUTORIAL, 'Run it'));
  await running.prints(/watching previews/);
  if (kubernetesPrograms)
    await stage.create(
      Preview,
      Preview.of('shop', { metadata: { namespace: 'default' }, spec: { image: 'nginx:1.29' } }),
    );
  else await project.until(scriptOf(TUTORIAL, 'Create a Preview'), /^shop +true +http:\/\/shop\.default /m);
  t.like(await stage.until(Service, 'default/shop'), { spec: { selector: { 'example.dev/preview': 'shop' } } });
  await stage.patch(Preview, 'default/shop', { spec: { hours: 0 } });
  await stage.untilGone(Preview, 'default/shop');
  t.is((await running.stop('SIGINT')).code, 0);
  t.regex(await project.ok('troupe extension remove preview'), /Kept previews\.example\.dev/);
  await project.ok(scriptOf(TUTORIAL, 'Remove it'));
  t.is(await stage.get(Crd, 'previews.example.dev'), undefined);
  t.regex(await project.fails('troupe extension remove preview'), /has no extension preview$/);
});

check('the admission example changes and rejects Deployments, but not after it has stopped', async (t, stage) => {
  const project = new Project(t, stage.kubeconfig);
  await project.ok('troupe extension new owner --type admission');
  const old = await stage.create(
    Deployment,
    Deployment.of('old', { metadata: { finalizers: ['example.dev/hold'] }, spec }),
  );
  const running = project.start('troupe extension run owner.ts');
  await running.prints(/running owner/);
  t.regex(await untilRejected(() => createUnowned(stage)), /denied the request: name an owner/);
  const owned = await stage.create(Deployment, Deployment.of('owned', { metadata: { labels: { owner: 'a' } }, spec }));
  t.deepEqual(owned['spec'].template.metadata.labels, { app: 'web', owner: 'a' });
  await stage.create(Deployment, Deployment.of('exempt', { metadata: { namespace: 'kube-system' }, spec }));

  await stage.delete(Deployment, old.metadata.name);
  await t.throwsAsync(stage.patch(Deployment, 'old', { spec: { replicas: 1 } }), { message: /name an owner/ });
  await stage.patch(Deployment, 'old', { metadata: { finalizers: [] } });
  await running.stop();
  await until(() => createUnowned(stage).catch(() => undefined), Boolean);
});

check('a rule for pods also sees the containers that kubectl debug adds', async (t, stage) => {
  const project = new Project(t, stage.kubeconfig);
  project.write(
    'rule.ts',
    `import { admission, Pod } from 'troupe/sdk';
    export default admission(Pod, { name: 'no-debug', failurePolicy: 'Fail', namespaces: ['${stage.namespace}'],
      validate: ({ object }) => (object.spec?.ephemeralContainers ? 'no debugging' : undefined) });`,
  );
  await until(() => stage.create(Pod, Pod.of('web', { spec: spec.template.spec })).catch(() => undefined), Boolean);
  await project.start('troupe extension run rule.ts').prints(/running no-debug/);
  const path = `/api/v1/namespaces/${stage.namespace}/pods/web/ephemeralcontainers?dryRun=All`;
  const body = { spec: { ephemeralContainers: [{ name: 'shell', image: 'busybox' }] } };
  const debug = () => stage.cluster.requests.json('PATCH', path, { body, contentType: 'application/merge-patch+json' });
  t.regex(await untilRejected(debug), /no debugging/);
});

check(
  'the scoring example publishes its table on Troupe, and explains that other clusters lack the kind',
  async (t, stage) => {
    const project = new Project(t, stage.kubeconfig);
    project.write('power.ts', exampleText('cheap-power'));
    if (kubernetesPrograms)
      return void t.regex(await project.fails('troupe extension run power.ts'), /has no ScoringPolicies/);
    await stage.patch(Node, 'node-2', { metadata: { labels: { 'topology.kubernetes.io/zone': 'north' } } });
    const running = project.start('troupe extension run power.ts');
    await running.prints(/running cheap-power/);
    await stage.create(
      ConfigMap,
      ConfigMap.of('power-prices', { metadata: { namespace: 'default' }, data: { north: '10' } }),
    );
    const policy = await stage.until(ScoringPolicy, 'cheap-power', ({ status }) => status?.nodes?.['node-2']);
    t.like(policy, { spec: { weight: 2, validForSeconds: 900 }, status: { nodes: { 'node-2': 90 } } });
    await running.stop();
    t.is(await stage.get(ScoringPolicy, 'cheap-power'), undefined);
  },
);

check('printed manifests can be applied, and deploy refuses a cluster without real containers', async (t, stage) => {
  const project = new Project(t, stage.kubeconfig);
  for (const name of ['preview', 'require-owner']) {
    project.write(`${name}.ts`, exampleText(name));
    await project.ok(`troupe extension deploy ${name}.ts --print | troupe k apply -f -`);
    t.truthy(await stage.get(Deployment, `troupe-extensions/${name}`));
    t.regex(await project.fails(`troupe extension run ${name}.ts`), /is deployed in this cluster/);
    const copy = { name: `my-${name}`, namespace: 'troupe-extensions', labels: { 'troupe.dev/extension': name } };
    project.write('copy.json', JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata: copy }));
    await project.ok('troupe k apply -f copy.json');
    await project.ok(`troupe extension remove ${name} --purge --yes`);
    await project.ok(`troupe k get secret ${copy.name} -n troupe-extensions`);
    t.deepEqual(await stage.cluster.findParts(name), []);
  }
  t.regex(await project.fails('troupe extension deploy preview.ts --yes'), /no node that runs real containers/);
});

check('remove leaves no finalizer behind', async (t, stage) => {
  const project = new Project(t, stage.kubeconfig);
  project.write('preview.ts', exampleText('preview').replace('deletes: true,', 'deletes: true, finalize() {},'));
  const running = project.start('troupe extension run preview.ts');
  await running.prints(/watching previews/);
  await stage.create(Preview, Preview.of('shop', { spec: { image: 'nginx:1.29' } }));
  await stage.until(Preview, 'shop', ({ metadata }) => metadata.finalizers);
  await running.stop();
  t.regex(await project.fails('troupe extension remove preview.ts'), /is a file/);
  t.regex(await project.fails('troupe extension remove preview'), /could never be deleted without preview/);
  await project.ok('troupe extension remove preview --force');
  t.falsy((await stage.get(Preview, 'shop'))!.metadata.finalizers?.length);
});

check('remove --purge names the objects and the claims that they own before it asks', async (t, stage) => {
  const project = new Project(t, stage.kubeconfig);
  project.write('preview.ts', exampleText('preview'));
  await project.ok('troupe extension deploy preview.ts --print | troupe k apply -f -');
  await project.ok('troupe k wait crd --all --for=condition=Established');
  await stage.create(Preview, Preview.of('blog', { spec: { image: 'nginx:1.29' } }));
  const {
    apiVersion,
    kind,
    metadata: { name, namespace, uid },
  } = (await stage.get(Preview, 'blog'))!;
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  const items = [
    { name: 'posts', namespace, ownerReferences: [{ apiVersion, kind, name, uid }] },
    { name: 'unrelated', namespace },
  ].map((metadata) => ({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec }));
  project.write('claims.json', JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await project.ok('troupe k apply -f claims.json');
  const output = await project.ok('! troupe extension remove preview --purge </dev/null');
  t.regex(output, /^ {2}Preview \S+\/blog$/m);
  t.deepEqual(output.match(/PersistentVolumeClaim.*/g), [`PersistentVolumeClaim ${namespace}/posts, with its data`]);
  t.truthy(await stage.get(Preview, 'blog'));
});

check('a kind that the cluster lacks, or knows by another plural, is refused', async (t, stage) => {
  const project = new Project(t, stage.kubeconfig);
  const rule = (type: string) => `import { admission, kind } from 'troupe/sdk';
    export default admission(kind('v1', '${type}'), { name: 'rule', failurePolicy: 'Fail', validate() {} });`;
  project.write('missing.ts', rule('Widget'));
  project.write('plural.ts', rule('Endpoints'));
  t.regex(await project.fails('troupe extension run missing.ts'), /has no Widget in v1/);
  t.regex(await project.fails('troupe extension run plural.ts'), /pass \{ plural: 'endpoints', namespaced: true }/);
});
