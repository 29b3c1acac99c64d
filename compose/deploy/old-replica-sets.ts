/**
 * A deployment overwrites Secrets and ConfigMaps under their names. So that `kubectl rollout undo` also restores
 * variables and files, the ReplicaSets of earlier versions get copies of theirs.
 */
import { ignoring } from '../../client/server-error.js';
import { ignoreTimeout, Pending, type Wait, waitFor } from '../../client/wait-for.js';
import { controllerOf, type KubeObject } from '../../schemas/meta/object.js';
import type { Manifest } from '../convert/conversion.js';
import { CONTENT_HASH } from '../convert/pod-template.js';
import type { HistoryStore } from './history-store.js';
import { earlierWorkloads } from './revisions.js';
import { type StackApi, WORKLOAD_KINDS } from './stack-api.js';
import { idOf, selectorOf } from './stack-objects.js';
import { templateOf } from './stamp-workloads.js';
import { referencedIds, withReferences } from './template-references.js';

const OBSERVATION: Wait = { deadlineMs: 3_000, intervalMs: 50 };

const contentOf = (workload: Manifest | KubeObject): string | undefined =>
  templateOf(workload).metadata?.annotations?.[CONTENT_HASH];

const isUnobserved = ({ kind, metadata, status }: KubeObject): boolean =>
  kind === 'Deployment' && (status?.observedGeneration ?? 0) < (metadata.generation ?? 0);

/** Idempotent. Also deletes the copies that nothing uses. */
export async function keepEarlierContent(api: StackApi, stack: string, store: HistoryStore): Promise<void> {
  let objects: KubeObject[] = [];
  // A controller that has not seen the new template would replace the changed ReplicaSet with an equal one.
  await waitFor(OBSERVATION, async () => {
    objects = await api.listAll([...WORKLOAD_KINDS, 'ReplicaSet'], selectorOf(stack));
    return objects.some(isUnobserved) ? new Pending() : undefined;
  }).catch(ignoreTimeout);
  const users: (Manifest | KubeObject)[] = store.history.flatMap(({ changes }) => earlierWorkloads(changes));
  for (const object of objects) {
    const owner =
      object.kind === 'ReplicaSet' && objects.find(({ metadata }) => metadata.uid === controllerOf(object)?.uid);
    const isOld = owner && !isUnobserved(owner) && contentOf(owner) !== contentOf(object);
    users.push(isOld ? await giveCopies(api, store, object, owner) : object);
  }
  await store.deleteCopiesExcept(new Set(users.flatMap(referencedIds)));
}

/** An object's content at the time is what the first change after it recorded. */
async function giveCopies(api: StackApi, store: HistoryStore, set: KubeObject, owner: KubeObject): Promise<KubeObject> {
  const index = store.history.findIndex(({ changes }) =>
    earlierWorkloads(changes).some((one) => idOf(one) === idOf(owner) && contentOf(one) === contentOf(set)),
  );
  const since = store.history.slice(0, index + 1).flatMap(({ changes }) => changes);
  const names = new Map<string, string>();
  for (const id of referencedIds(set)) {
    const { before } = since.findLast((change) => change.id === id) ?? {};
    if (before) names.set(id, await store.copy(before));
  }
  if (names.size === 0) return set;
  const changed = withReferences(set, (id) => names.get(id));
  const body = { metadata: { uid: set.metadata.uid }, spec: { template: { spec: templateOf(changed).spec } } };
  await api.patch(set, body).catch(ignoring(404, 409));
  return changed;
}
