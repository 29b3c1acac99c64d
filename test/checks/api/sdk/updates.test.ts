/** What `troupe extension` does about an earlier version's objects, against a real API server. */
import { parseAllDocuments } from 'yaml';
import { checkUpdate } from '../../../../cli/commands/extension/check-update.js';
import { webhookKinds } from '../../../../cli/commands/extension/extension-cluster.js';
import { ClusterRole, ConfigMap, operator, resource, Secret, s } from '../../../../sdk/index.js';
import { accessManifests } from '../../../../sdk/manifests/extension-manifests.js';
import { EXTENSION_NAMESPACE, finalizerOf, Lease } from '../../../../sdk/manifests/names.js';
import { onExtensionStage } from './extension-stage.js';
import { exampleText, Project } from '../../../harness/fixtures/sdk-project.js';

const check = onExtensionStage();
const fields = { image: s.string(), port: s.optional(s.integer()) };
const kindWith = (name: string, spec: Parameters<typeof s.object>[0], version = 'v1') =>
  resource(`example.dev/${version}`, name, { spec: s.object(spec) });
const reconcile = () => {};

check(
  'a schema that would drop or invalidate stored fields is noticed, and a new version refused',
  async (t, stage) => {
    const [{ cluster }, Site] = [stage, kindWith('Site', fields)];
    const update = (spec: Parameters<typeof kindWith>[1], version?: string) =>
      checkUpdate(cluster, operator(kindWith('Site', spec, version), { name: 'site', reconcile }));
    await cluster.apply(accessManifests(operator(Site, { name: 'site', reconcile })));
    await stage.create(Site, Site.of('shop', { spec: { image: 'a', port: 80 } } as never));
    t.is(await update({ ...fields, size: s.integer({ default: 1 }) }), undefined);
    t.regex((await update({ image: s.string() }))!, /such as test-\d+\/shop, would lose the field spec\.port$/);
    t.regex((await update({ ...fields, size: s.integer() }))!, /would be invalid \(spec\.size: Required/);
    t.regex((await update({ ...fields, port: s.string() }))!, /would be invalid \(spec\.port: /);
    await t.throwsAsync(update(fields, 'v2'), { message: /version v1 and scope Namespaced, which cannot change/ });
  },
);

check('an update that would strand objects with its finalizer is refused', async (t, stage) => {
  const { cluster, namespace } = stage;
  const base = { name: 'cleaner', reconcile };
  await cluster.apply(accessManifests(operator(ConfigMap, { ...base, finalize() {} })));
  await stage.create(ConfigMap, ConfigMap.of('held', { metadata: { finalizers: [finalizerOf('cleaner')] } }));
  t.is(await checkUpdate(cluster, operator(ConfigMap, { ...base, namespaces: [namespace] })), undefined);
  await cluster.objects.delete(Lease, `${EXTENSION_NAMESPACE}/cleaner`);
  for (const next of [operator(Secret, base), operator(ConfigMap, { ...base, namespaces: ['default'] })])
    await t.throwsAsync(checkUpdate(cluster, next), { message: /such as test-\d+\/held, could never be deleted/ });
});

check("restoring an update brings back the old permissions, and keeps the Lease's holder", async (t, stage) => {
  const { cluster } = stage;
  const key = `${EXTENSION_NAMESPACE}/undo`;
  await cluster.apply(accessManifests(operator(ConfigMap, { name: 'undo', reconcile })));
  const { rules } = (await stage.get(ClusterRole, 'troupe-extension-undo'))!;
  const count = (await cluster.findParts('undo')).length;
  const next = accessManifests(
    operator(Secret, { name: 'undo', reads: [{ kind: ConfigMap, namespace: 'default' }], reconcile }),
  );
  const before = await cluster.claim('undo', next);
  await cluster.apply(next);
  await stage.patch(Lease, key, { spec: { holderIdentity: 'someone' } });
  await cluster.restore(next, before);
  t.deepEqual((await stage.get(ClusterRole, 'troupe-extension-undo'))!['rules'], rules);
  t.is((await cluster.findParts('undo')).length, count);
  t.is((await stage.get(Lease, key))!['spec'].holderIdentity, 'someone');

  await stage.patch(Lease, key, { metadata: { labels: null } });
  await t.notThrowsAsync(cluster.claim('undo', next), 'the leader creates its Lease without the label');
});

check('a renamed operator gets its CRD once the old one is removed, and not before', async (t, stage) => {
  const [{ cluster }, Shop] = [stage, kindWith('Shop', fields)];
  const [old, renamed] = ['old', 'renamed'].map((name) => accessManifests(operator(Shop, { name, reconcile })));
  await cluster.apply(old!);
  await t.throwsAsync(cluster.claim('renamed', renamed!), { message: /belongs to the extension old: .*remove old`/ });
  await cluster.delete(await cluster.findParts('old'));
  await t.notThrowsAsync(cluster.claim('renamed', renamed!));
});

check('run clears the webhooks of a killed run, and leaves those of a later deploy', async (t, stage) => {
  const project = new Project(t, stage.kubeconfig);
  const webhooks = async () =>
    (await Promise.all(webhookKinds.map((type) => stage.cluster.list(type)))).flat().map((one) => one.kind);
  project.write('rule.ts', exampleText('require-owner'));
  const killed = project.start('troupe extension run rule.ts');
  await killed.prints(/running require-owner/);
  await killed.stop('SIGKILL');
  project.write('rule.ts', exampleText('require-owner').replace(/^ {2}mutate\([^]*?^ {2}},\n/m, ''));
  const running = project.start('troupe extension run rule.ts');
  await running.prints(/running require-owner/);
  t.deepEqual(await webhooks(), ['ValidatingWebhookConfiguration']);
  const { stdout } = await project.run('troupe extension deploy rule.ts --print');
  await stage.cluster.apply(parseAllDocuments(stdout).map((document) => document.toJS()));
  await running.stop();
  t.deepEqual(await webhooks(), ['ValidatingWebhookConfiguration']);
  await project.ok('troupe extension remove require-owner --force');
  t.deepEqual(await webhooks(), []);
});
