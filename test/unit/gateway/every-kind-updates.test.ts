import test, { type ExecutionContext } from 'ava';
import { newObject } from '../../../actors/resources/creation.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { textOfSet } from '../../../schemas/apply/field-set-text.js';
import { createdFields } from '../../../schemas/apply/kind-fields.js';
import { kindByType, kinds } from '../../../schemas/kind-registry.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import { apiVersionOf } from '../../../schemas/meta/group-version.js';
import { ApiStage } from '../../harness/stage/api-stage.js';
import { minimalObjects } from '../../harness/fixtures/minimal-objects.js';
import { WebhookStage } from '../../harness/stage/webhook-stage.js';

const MERGE = { 'content-type': 'application/merge-patch+json' };
const APPLY = { 'content-type': 'application/apply-patch+yaml' };
const STORED = kinds.filter(({ stored, conversion }) => stored && !conversion);

async function create(api: ApiStage, kind: KindDefinition, more: object = {}) {
  const { status: _, ...minimal } = minimalObjects[kind.type]!;
  const { name } = { name: 'x', ...minimal.metadata };
  const manifest = { apiVersion: apiVersionOf(kind), kind: kind.kind, ...minimal, metadata: { name }, ...more };
  const { group, version, plural, namespaced } = kind;
  const collection = `/${group ? `apis/${group}` : 'api'}/${version}/${namespaced ? 'namespaces/default/' : ''}${plural}`;
  const created = await api.ok('POST', `${collection}?fieldManager=client-side`, manifest);
  return { manifest, created, collection, path: `${collection}/${name}` };
}

const start = async (t: ExecutionContext) => (await WebhookStage.start(t)).api;
function withoutBookkeeping(object: any) {
  const { managedFields: _managedFields, resourceVersion: _resourceVersion, ...metadata } = object.metadata;
  return { ...object, metadata };
}
const ownedBy = ({ metadata }: any, manager: string): string =>
  JSON.stringify(metadata.managedFields.find((entry: any) => entry.manager === manager)?.fieldsV1 ?? {});

/** The ownership that release 0.2.0 recorded. It left out only what admission plugins added. */
function fieldsAfterPreparation(manifest: object, { metadata: { name, namespace, uid } }: any, kind: KindDefinition) {
  const draft = { ...structuredClone(manifest), metadata: { name, namespace, uid } } as KubeObject;
  const { object } = newObject(draft, kind, { nowMs: 0, uuid: () => uid });
  return JSON.parse(textOfSet(createdFields(object, kind)));
}

for (const isEarlier of [false, true]) {
  const origin = isEarlier ? 'whose creator owns its generated fields' : 'that was created without it';
  test(`an object of each kind ${origin} moves to server-side apply unchanged`, async (t) => {
    const api = await start(t);
    for (const kind of STORED) {
      const { manifest, created, path } = await create(api, kind);
      const [entry] = created.metadata.managedFields ?? [];
      const fieldsV1 = isEarlier ? fieldsAfterPreparation(manifest, created, kind) : entry?.fieldsV1;
      // kubectl and Helm hand the fields of their client-side manager to their applier.
      const managedFields = [{ ...entry, manager: 'helm', operation: 'Apply', fieldsV1 }];
      if (entry) await api.ok('PATCH', path, { metadata: { managedFields } }, MERGE);
      for (const _ of [1, 2]) {
        const { status, body } = await api.request('PATCH', `${path}?fieldManager=helm`, manifest, APPLY);
        t.is(status, 200, `${kind.type}: ${body.message}`);
        if (status === 200) t.deepEqual(withoutBookkeeping(body), withoutBookkeeping(created), kind.type);
      }
      await api.ok('DELETE', path);
    }
  });
}

test('no dry run or unchanged write changes an object of any kind', async (t) => {
  const api = await start(t);
  for (const kind of STORED) {
    const { created, path } = await create(api, kind);
    await api.ok('PATCH', `${path}?dryRun=All`, { metadata: { annotations: { a: 'b' } } }, MERGE);
    await api.ok('DELETE', `${path}?dryRun=All`);
    t.deepEqual(await api.ok('PATCH', path, {}, MERGE), created, kind.type);
    t.deepEqual(await api.ok('PUT', path, created), created, kind.type);
  }
});

test('tests cannot modify a cached object', async (t) => {
  const api = await start(t);
  await create(api, kindByType('jobs.batch')!);
  const { object } = (await api.stage.controlPlane.caches.of('jobs.batch')).get('default/x')!;
  t.throws(() => object['spec'].template.spec.containers.push({}), { instanceOf: TypeError });
});

for (const [type, generated] of [
  ['jobs.batch', /f:selector|controller-uid|job-name/],
  ['namespaces', /f:finalizers/],
] as const) {
  test(`the creator of ${type} owns no generated field, and loses those that an earlier release recorded`, async (t) => {
    const [api, kind] = [await start(t), kindByType(type)!];
    const { created, path } = await create(api, kind);
    t.notRegex(ownedBy(created, 'client-side'), generated);
    const fieldsV1 = JSON.parse(textOfSet(createdFields(withoutBookkeeping(created), kind)));
    t.regex(JSON.stringify(fieldsV1), generated);
    const client = api.stage.controlPlane.clientFor('test');
    const managers = JSON.stringify([{ ...created.metadata.managedFields[0], fieldsV1 }]);
    await client.replace(type, withoutBookkeeping(created), { managers });
    t.regex(ownedBy(await api.ok('GET', path), 'client-side'), generated);
    const patched = await api.ok('PATCH', path, { metadata: { annotations: { a: 'b' } } }, MERGE);
    t.is(ownedBy(patched, 'client-side'), ownedBy(created, 'client-side'));
    t.deepEqual([patched.spec, patched.metadata.generation], [created.spec, created.metadata.generation]);
  });
}

test('an update does not own the node port that the server allocates for it', async (t) => {
  const api = await start(t);
  const { path } = await create(api, kindByType('services')!);
  const patched = await api.ok('PATCH', `${path}?fieldManager=editor`, { spec: { type: 'NodePort' } }, MERGE);
  t.truthy(patched.spec.ports[0].nodePort);
  t.is(ownedBy(patched, 'editor'), '{"f:spec":{"f:externalTrafficPolicy":{},"f:type":{}}}');
});

test('an empty patch stores the defaults that an object lacks, without a new generation', async (t) => {
  const api = await start(t);
  const { created, path } = await create(api, kindByType('deployments.apps')!);
  const { revisionHistoryLimit: _, ...spec } = created.spec;
  const client = api.stage.controlPlane.clientFor('test');
  await client.replace('deployments.apps', { ...withoutBookkeeping(created), spec }, { isJudged: true });
  await api.ok('PATCH', `${path}?dryRun=All`, {}, MERGE);
  t.deepEqual((await api.ok('GET', path)).spec, spec);
  await api.ok('PATCH', path, {}, MERGE);
  t.like(await api.ok('GET', path), { spec: created.spec, metadata: { generation: 1 } });
});

test('the dry run of a deletion that a finalizer would delay returns the object', async (t) => {
  const api = await start(t);
  const { path } = await create(api, kindByType('configmaps')!, { metadata: { name: 'x', finalizers: ['a.io/b'] } });
  t.like(await api.ok('DELETE', `${path}?dryRun=All`), { kind: 'ConfigMap' });
});

test('nobody owns the spec of a signing request, or an object that was applied without fields', async (t) => {
  const api = await start(t);
  const { created } = await create(api, kindByType('certificatesigningrequests.certificates.k8s.io')!);
  const empty = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'x' } };
  const applied = await api.ok('PATCH', '/api/v1/namespaces/default/configmaps/x?fieldManager=a', empty, APPLY);
  t.deepEqual([created.metadata.managedFields, applied.metadata.managedFields], [undefined, undefined]);
});

test('an update sets and removes generateName', async (t) => {
  const api = await start(t);
  const { manifest, path } = await create(api, kindByType('configmaps')!);
  t.is((await api.ok('PATCH', path, { metadata: { generateName: 'x-' } }, MERGE)).metadata.generateName, 'x-');
  t.is((await api.ok('PUT', path, manifest)).metadata.generateName, undefined);
});

test('a disruption budget or an existing Lease cannot be replaced without a resourceVersion', async (t) => {
  const api = await start(t);
  for (const type of ['poddisruptionbudgets.policy', 'leases.coordination.k8s.io']) {
    const { manifest, path } = await create(api, kindByType(type)!);
    const { status, body } = await api.request('PUT', path, manifest);
    t.is(status, 422);
    t.regex(body.message, /metadata\.resourceVersion: Invalid value: .*must be specified for an update/);
  }
});

test('an object of any kind without metadata is invalid', async (t) => {
  const api = await start(t);
  for (const kind of STORED) {
    const { manifest, collection } = await create(api, kind);
    const { status, body } = await api.request('POST', collection, { ...manifest, metadata: undefined });
    t.is(status, 422, `${kind.type}: ${body.message}`);
  }
});
