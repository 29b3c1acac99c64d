/** Runs before a deletion in a namespace for sites or members, and retains the object if an earlier version needs it. */
import type { KindCatalog } from '../../../../runtime/kinds/kind-catalog.js';
import type { AdmissionRequest } from '../../../../runtime/writes/admission-plugin.js';
import type { ObjectLookup } from '../../../../runtime/writes/object-lookup.js';
import type { Draft, ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { ForbiddenError, StatusError } from '../../../../schemas/errors.js';
import { type Allocation, ALLOCATION_TYPE } from '../../../../schemas/federation/allocation.js';
import { HUB_ONLY_ANNOTATION } from '../../../../schemas/federation/federated-namespace.js';
import { type Placement, PLACEMENT_TYPE } from '../../../../schemas/federation/placement.js';
import { isPropagatedObject } from '../../../../schemas/federation/propagated-types.js';
import {
  RETAINED_FROM_ANNOTATION,
  RETAINED_LABEL,
  retainedFrom,
  retainedNameOf,
} from '../../../../schemas/federation/retained-objects.js';
import { COPIED_WORKLOAD_TYPES, COPY_OF_ANNOTATION } from '../../../../schemas/federation/site-copies.js';
import { type Work, WORK_TYPE } from '../../../../schemas/federation/work.js';
import { cloneJson } from '../../../../schemas/meta/clone.js';
import { type Job, keyOf, type KubeObject } from '../../../../schemas/meta/object.js';
import { finishOf } from '../../../../actors/controllers/workloads/job/job-finish.js';
import { unlessGone } from '../../../../actors/controllers/write-errors.js';
import { idOf } from '../objects/object-id.js';
import { blocksNextJob, worksView } from '../objects/work-view.js';
import { copyOf } from '../sites/copy-view.js';
import { referencesIn } from '../objects/references.js';

interface Dependencies {
  readonly lookup: ObjectLookup;
  readonly kinds: KindCatalog;
  readonly client: ResourceClient;
  readonly isForSites: boolean;
}

/** Idempotent. Throws ForbiddenError if the object is needed and cannot be retained, as under a full quota. */
export async function retainObject(request: AdmissionRequest, deps: Dependencies): Promise<void> {
  const [{ type, kind, group, plural }, object, { client }] = [request.definition, request.oldObject!, deps];
  const { namespace, name } = object.metadata;
  const isUsable = deps.isForSites
    ? object['type'] !== 'kubernetes.io/service-account-token'
    : isPropagatedObject(type, object);
  const isRetained = isUsable && (await isNeeded(type, object, deps));
  const [key, why] = [
    keyOf(namespace, retainedNameOf(name)),
    'an earlier version of a workload or a deferred Job needs it',
  ];
  if (isRetained) request.warnings.push(`${kind} ${name} is retained as ${retainedNameOf(name)} while ${why}`);
  // The request may be based on a cached object that is already gone.
  if (request.dryRun || (await client.read(type, request.key))?.object.metadata.uid !== object.metadata.uid) return;
  const earlier = (await client.read(type, key))?.object;
  if (earlier && retainedFrom(earlier))
    await unlessGone(client.delete(type, key, { preconditions: { uid: earlier.metadata.uid } }));
  try {
    if (isRetained) await client.create(type, retainedObjectOf(object));
  } catch (error) {
    if (!(error instanceof StatusError) || error.code >= 500) throw error;
    throw new ForbiddenError({ group, resource: plural, name }, `${why}, and it cannot be retained: ${error.message}`);
  }
}

function retainedObjectOf({ metadata, ...contents }: KubeObject): Draft {
  const { name, namespace, uid, labels } = metadata;
  // It repeats the data of a Secret.
  const { 'kubectl.kubernetes.io/last-applied-configuration': _, ...annotations } = metadata.annotations ?? {};
  const deleted = JSON.stringify({ name, uid, labels, annotations });
  return {
    ...cloneJson(contents),
    metadata: {
      name: retainedNameOf(name),
      namespace,
      labels: { [RETAINED_LABEL]: 'true' },
      annotations: { [HUB_ONLY_ANNOTATION]: 'true', [RETAINED_FROM_ANNOTATION]: deleted },
    },
  };
}

/** What only current versions name is deleted as in Kubernetes, so that a Secret can be withdrawn. */
async function isNeeded(type: string, { metadata }: KubeObject, deps: Dependencies): Promise<boolean> {
  const [{ lookup, kinds, isForSites }, { namespace, name, annotations }] = [deps, metadata];
  const list = async <T extends KubeObject>(listed: string): Promise<readonly T[]> =>
    kinds.byType(listed) ? lookup.allFresh<T>(listed, listed === WORK_TYPE ? undefined : namespace) : [];
  const id = idOf(type, keyOf(namespace, name));
  const originalId = idOf(type, keyOf(namespace, annotations?.[COPY_OF_ANNOTATION] ?? name));
  const names = (wanted: string, holder: unknown) => referencesIn(namespace, holder).includes(wanted);
  /** By UID, the types of the workloads with an approved or delivered version that names the object. */
  const users = new Map<string | undefined, string>();
  for (const { spec } of await list<Allocation>(ALLOCATION_TYPE))
    if (names(originalId, spec?.approved)) users.set(spec.uid, spec.type);
  for (const work of isForSites ? [] : await list<Work>(WORK_TYPE)) {
    const { key, type: sourceType } = work.spec?.source ?? {};
    const item = String(key).startsWith(`${namespace}/`) ? worksView.project(work, '') : undefined;
    if (item?.isWorkload && item.references?.includes(id)) users.set(item.sourceUid, String(sourceType));
    const next = item && blocksNextJob(item) ? (await deps.client.read('jobs.batch', String(key)))?.object : undefined;
    if (next && names(id, next)) users.set(next.metadata.uid, 'jobs.batch');
  }
  for (const copied of isForSites ? COPIED_WORKLOAD_TYPES : [])
    for (const workload of await list(copied)) {
      const copy = names(id, workload) ? copyOf(copied, workload) : undefined;
      if (!copy || copy.isAtRest) continue;
      if (copy.deferral) return true;
      users.set(copy.originalUid, copied);
    }
  const overrides = (await list<Placement>(PLACEMENT_TYPE)).flatMap(({ spec }) => spec?.overrides ?? []);
  const hasMovedOn = (workload: KubeObject): boolean => {
    const { uid, name: own, deletionTimestamp } = workload.metadata;
    const patches = overrides.filter(({ target }) => target.kind === workload.kind && (target.name ?? own) === own);
    // An absent member still has to run a Job that has finished in the others.
    const isFinished = !isForSites && workload.kind === 'Job' && finishOf(workload as Job) !== undefined;
    return users.has(uid) && !deletionTimestamp && (isFinished || !names(originalId, [workload, patches]));
  };
  for (const used of new Set(users.values())) if ((await list(used)).some(hasMovedOn)) return true;
  return type === 'secrets' && (await list('serviceaccounts')).some((one) => retainedFrom(one) && names(id, one));
}
