import type { ServerResponse } from 'node:http';
import { type KubectlSession } from '../../harness/cluster/kubectl-session.js';
import { onCluster } from '../../harness/cluster/on-cluster.js';
import { until } from '../../harness/deadlines.js';
import { webhookServer } from '../../harness/servers/webhook-server.js';

const check = await onCluster();

function widgets(group: string, storage: string, names = ['v1', 'v2']) {
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: `widgets.${group}` },
    spec: {
      group,
      scope: 'Namespaced',
      names: { plural: 'widgets', kind: 'Widget' },
      versions: names.map((name) => ({ name, served: true, storage: name === storage, schema })),
    },
  };
}

const apply = (k: KubectlSession, object: object) => k.ok('apply -f -', { input: JSON.stringify(object) });

const migrate = (k: KubectlSession, group: string) =>
  apply(k, {
    apiVersion: 'storagemigration.k8s.io/v1',
    kind: 'StorageVersionMigration',
    metadata: { name: group },
    spec: { resource: { group, resource: 'widgets' } },
  });

const untilReported = (k: KubectlSession, group: string, pattern: RegExp) =>
  until(
    () => k.ok(`get storageversionmigration ${group} -o jsonpath={.status.conditions[*]['type','message']}`),
    (report) => pattern.test(report),
  );

check('a migration stores all custom resources in the new version, so the old one can be removed', async (t, { k }) => {
  const group = 'migrated.example.com';
  await apply(k, widgets(group, 'v1'));
  await k.ok(`wait crd widgets.${group} --for condition=Established`);
  const items = Array.from({ length: 60 }, (_, size) => {
    return { apiVersion: `${group}/v1`, kind: 'Widget', metadata: { name: `w${size}` }, spec: { size } };
  });
  await k.ok('create -f -', { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) });
  await apply(k, widgets(group, 'v2'));
  await t.throwsAsync(apply(k, widgets(group, 'v2', ['v2'])), { message: /storedVersions/ });
  const read = async () => JSON.parse(await k.ok(`get widgets.v2.${group} w7 -o json --show-managed-fields`));
  const before = await read();
  await migrate(k, group);
  await untilReported(k, group, /Succeeded.*60 of 60 objects migrated/);
  const after = await read();
  t.not(after.metadata.resourceVersion, before.metadata.resourceVersion);
  t.deepEqual(after, { ...before, metadata: { ...before.metadata, resourceVersion: after.metadata.resourceVersion } });
  await apply(k, widgets(group, 'v2', ['v2']));
  t.is((await read()).spec.size, 7);
});

check('a migration reports a failing conversion webhook, and finishes when it works again', async (t, { k }) => {
  const group = 'converted.example.com';
  let isDown = true;
  const convert = (response: ServerResponse, { request, ...review }: any) => {
    if (isDown) return void response.writeHead(500).end();
    const convertedObjects = request.objects.map(({ spec, ...object }: any) => {
      return { ...object, apiVersion: request.desiredAPIVersion, spec: { radius: spec.radius ?? spec.size / 2 } };
    });
    const answer = { uid: request.uid, result: { status: 'Success' }, convertedObjects };
    return void response.end(JSON.stringify({ ...review, response: answer }));
  };
  const { port, caBundle } = await webhookServer(t, { '/': convert });
  await apply(k, widgets(group, 'v1'));
  await k.ok(`wait crd widgets.${group} --for condition=Established`);
  await apply(k, { apiVersion: `${group}/v1`, kind: 'Widget', metadata: { name: 'w' }, spec: { size: 8 } });
  const crd = widgets(group, 'v2');
  const webhook = { conversionReviewVersions: ['v1'], clientConfig: { url: `https://127.0.0.1:${port}/`, caBundle } };
  await apply(k, { ...crd, spec: { ...crd.spec, conversion: { strategy: 'Webhook', webhook } } });
  await migrate(k, group);
  await untilReported(k, group, /^Running 0 of 1 objects migrated; .*conversion webhook/);
  t.is(await k.ok(`get crd widgets.${group} -o jsonpath={.status.storedVersions}`), '["v1","v2"]');
  isDown = false;
  await untilReported(k, group, /Succeeded/);
  await apply(k, widgets(group, 'v2', ['v2']));
  t.is(await k.ok(`get widgets.v2.${group} w -o jsonpath={.spec}`), '{"radius":4}');
});
