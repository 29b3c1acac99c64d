import test from 'ava';
import { idOf } from '../../../../../features/federation/controller/objects/object-id.js';
import type { WorkItem } from '../../../../../features/federation/controller/objects/work-view.js';
import {
  type RemovalCause,
  retirementWrite,
} from '../../../../../features/federation/controller/objects/work-writes.js';
import { markLeftClaims, unmarkLeftClaims } from '../../../../../features/federation/member-agent/left-claims.js';
import { awaitsSweep, sweepNamespace } from '../../../../../features/federation/member-agent/sweep-namespace.js';
import { StatusError } from '../../../../../schemas/errors.js';
import { workNameOf } from '../../../../../schemas/federation/allocation.js';
import {
  ADOPTED_ANNOTATION,
  HUB_NAMESPACE_ANNOTATION,
  type Manifest,
  REMOVAL_ANNOTATION,
  WORK_ANNOTATION,
} from '../../../../../schemas/federation/work.js';
import { ModelledMember } from '../../../../harness/stage/modelled-member.js';

const labels = { app: 'db' };
const tombstone: Manifest = {
  apiVersion: 'v1',
  kind: 'Namespace',
  metadata: { name: 'shop', annotations: { [REMOVAL_ANNOTATION]: 'Sweep', [HUB_NAMESPACE_ANNOTATION]: 'first' } },
};
const objectOf = (kind: string, name: string, metadata: object = {}, spec: object = {}): Manifest => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, namespace: 'shop', creationTimestamp: '2026-02-01T00:00:00Z', ...metadata },
  spec,
});
const claimOf = (name: string, metadata: object = {}): Manifest =>
  objectOf('PersistentVolumeClaim', name, { labels, ...metadata });
const setOf = (annotations: object = {}): Manifest =>
  objectOf(
    'StatefulSet',
    'db',
    { annotations },
    { selector: { matchLabels: labels }, volumeClaimTemplates: [{ metadata: { name: 'data' } }] },
  );
const namesIn = (api: ModelledMember, kind: string): string[] => api.all(kind).map(({ metadata }) => metadata.name);
const noWorks = (): undefined => undefined;

/** A member in which the hub's StatefulSet has been deleted. */
async function memberAfter(set: Manifest, ...objects: readonly Manifest[]): Promise<ModelledMember> {
  const api = new ModelledMember();
  for (const object of [tombstone, ...objects]) api.put(object);
  await markLeftClaims(api, api.put(set));
  api.remove(set);
  return api;
}

test("a sweep deletes what came from the hub, and spares the member's own claims and pods", async (t) => {
  const api = await memberAfter(
    setOf(),
    claimOf('data-db-0'),
    claimOf('data-db-1', { creationTimestamp: '2026-01-01T00:00:00Z' }),
    claimOf('data-db-2', { labels: {} }),
    claimOf('data-db-3'),
    claimOf('data-db-x-0'),
    objectOf('Pod', 'own', {}, { volumes: [{ persistentVolumeClaim: { claimName: 'data-db-3' } }] }),
    objectOf('Pod', 'tool', { annotations: { [HUB_NAMESPACE_ANNOTATION]: 'first' } }),
    objectOf('Pod', 'next', { annotations: { [HUB_NAMESPACE_ANNOTATION]: 'second' } }),
  );
  t.deepEqual(await sweepNamespace(tombstone, { api, accepted: noWorks }), {});
  t.deepEqual(namesIn(api, 'PersistentVolumeClaim'), ['data-db-1', 'data-db-2', 'data-db-3', 'data-db-x-0']);
  t.deepEqual(namesIn(api, 'Pod'), ['own', 'next']);
});

test("a sweep spares the claims of an adopted or released StatefulSet, and of the member's own", async (t) => {
  const adopted = await memberAfter(setOf({ [ADOPTED_ANNOTATION]: 'true' }), claimOf('data-db-0'));
  const released = await memberAfter(setOf(), claimOf('data-db-0'));
  await unmarkLeftClaims(released, released.put(setOf()));
  released.remove(setOf());
  const own = await memberAfter(setOf(), claimOf('data-db-0'));
  own.put(setOf());
  for (const api of [adopted, released, own]) {
    await sweepNamespace(tombstone, { api, accepted: noWorks });
    t.deepEqual(namesIn(api, 'PersistentVolumeClaim'), ['data-db-0']);
  }
});

test("a sweep waits for the hub's StatefulSets, and the next namespace's wait for the sweep", async (t) => {
  const api = await memberAfter(setOf(), claimOf('data-db-0'));
  api.put(setOf({ [WORK_ANNOTATION]: 'db' }));
  const text = JSON.stringify({ spec: { tombstone: 'Orphan', workload: { manifests: [tombstone] } } });
  const accepted = (name: string) =>
    ['db', workNameOf('namespaces', 'shop')].includes(name) ? { digest: '', text } : undefined;
  t.truthy((await sweepNamespace(tombstone, { api, accepted })).againMs);
  t.true(awaitsSweep(setOf(), { api, accepted }));
  t.false(awaitsSweep(setOf(), { api, accepted: noWorks }));
});

test('only the deletion of a namespace asks for a sweep, in a tombstone that earlier agents take for Orphan', async (t) => {
  const work = { id: idOf('namespaces', 'shop'), namespace: '', sourceUid: 'first' } as WorkItem;
  const patchOf = (cause: RemovalCause) =>
    retirementWrite(work, cause)!({
      patch: (...[, , { patch }]: [string, string, { patch: unknown }]) => patch,
    } as never);
  const orphan = { op: 'add', path: '/spec/tombstone', value: 'Orphan' };
  t.deepEqual(await patchOf('deleted'), [
    orphan,
    { op: 'add', path: '/spec/workload/manifests/0/metadata/annotations', value: tombstone.metadata.annotations },
  ]);
  for (const cause of ['deselected', 'withdrawn'] as const) t.deepEqual(await patchOf(cause), [orphan]);
});

test('a sweep deletes no claim if it may not list what could be using it', async (t) => {
  for (const hidden of ['Pod', 'StatefulSet']) {
    const api = await memberAfter(setOf(), claimOf('data-db-0'));
    const list = api.list.bind(api);
    api.list = (kind) => (kind.kind === hidden ? Promise.reject(new StatusError(403, 'Forbidden', 'no')) : list(kind));
    await sweepNamespace(tombstone, { api, accepted: noWorks });
    t.deepEqual(namesIn(api, 'PersistentVolumeClaim'), ['data-db-0']);
  }
});
