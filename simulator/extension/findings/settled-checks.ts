/** What must hold once the cluster has settled. Each check returns a finding, or undefined. */
import { controllerOf, type KubeObject, keyOfObject } from '../../../schemas/meta/object.js';
import { ROUTINE_TYPES } from '../../cluster/simulated-cluster.js';
import type { Finding } from './finding.js';
import { type RunContext, typeOf } from './run-context.js';
import { nameOf } from './story.js';
import type { Creation } from './write-log.js';

/** Such as pvc-protection, which rightly keeps a claim for as long as a pod uses it. */
const BUILT_IN_FINALIZER = /^(foregroundDeletion|orphan)$|\bkubernetes\.io\//;

/** `objects` are the user's, and `created` the extension's. */
export function findStuckObject(
  objects: readonly KubeObject[],
  created: readonly Creation[],
  failureOf: (key: string) => string | undefined,
): Finding | undefined {
  const withOwnFinalizer = created
    .map(({ object }) => object)
    .filter(({ metadata }) => metadata.finalizers?.some((name) => !BUILT_IN_FINALIZER.test(name)));
  const stuck = [...objects, ...withOwnFinalizer].find(
    ({ metadata }) => metadata.deletionTimestamp && metadata.finalizers?.length,
  );
  if (!stuck) return undefined;
  const failure = failureOf(keyOfObject(stuck));
  const cause = failure === undefined ? '' : `\nEach attempt fails: ${failure}`;
  const message = `${nameOf(stuck)} was deleted, but keeps the finalizer ${stuck.metadata.finalizers!.join(', ')}.${cause}`;
  return { type: 'stuck-finalizer', message };
}

/** Call it only when all of the workload's objects are gone, because an object without an owner may be shared. */
export function findOrphan({ cluster, extension }: RunContext, created: readonly Creation[]): Finding | undefined {
  if (created.length === 0) return undefined;
  const types = [...cluster.history.types].filter((type) => !ROUTINE_TYPES.has(type));
  const uids = new Set(types.flatMap((type) => cluster.list(type).map(({ metadata }) => metadata.uid)));
  const isKept = ({ object, subject }: Creation) =>
    [...(object.metadata.ownerReferences ?? []), subject?.metadata].some((owner) => owner && uids.has(owner.uid));
  // The extension may have restored one of `test.objects` while the user had deleted it.
  const isInput = ({ object: { kind, metadata } }: Creation) =>
    extension.test?.objects?.some((input) => input.kind === kind && input.metadata.name === metadata.name);
  // No operator can prevent a former leader's last request from arriving after the cleanup.
  const orphan = created.find((creation) => !creation.isLate && !isKept(creation) && !isInput(creation));
  if (!orphan) return undefined;
  const owner = orphan.subject ? nameOf(orphan.subject) : 'its owner';
  return { type: 'orphan', message: `${nameOf(orphan.object)} still exists, although ${owner} is gone.` };
}

/**
 * Whether two objects specify the same name for a child, as in `spec.secretName`. The test's objects often do, and the
 * operator is right to refuse the second.
 */
export function isNameConflictInSpec(object: KubeObject, failure: string): boolean {
  const name = /([^\s/]+) exists and does not belong to /.exec(failure)?.[1];
  const texts = JSON.stringify(object['spec'] ?? {}).match(/(?<=[:,[]")[^"]{3,}(?="[,}\]])/g) ?? [];
  return texts.some((text) => name?.includes(text));
}

/** The objects of one type that the extension has created for one object. */
export interface Siblings {
  readonly count: number;
  /** Those that were created with the same content. Empty unless there are several. */
  readonly twins: readonly KubeObject[];
}

/** The keys contain no UIDs, so they are the same in another run. */
export function groupSiblings(
  { cluster, extension }: RunContext,
  created: readonly Creation[],
): ReadonlyMap<string, Siblings> {
  // What is left of an earlier object with the same name is an orphan at worst, and no duplicate.
  const isCurrent = (subject: KubeObject) =>
    extension.type === 'operator' &&
    cluster.get(typeOf(extension.kind), keyOfObject(subject))?.metadata.uid === subject.metadata.uid;
  const groups = Map.groupBy(
    created.filter(({ object, subject }) => !object.metadata.deletionTimestamp && (!subject || isCurrent(subject))),
    ({ type, object, subject }) =>
      `${type} ${object.metadata.namespace} ${controllerOf(object)?.name ?? subject?.metadata.name}`,
  );
  return new Map(
    [...groups].map(([key, siblings]) => {
      const twins = [...Map.groupBy(siblings, ({ content }) => content).values()].find(({ length }) => length > 1);
      return [key, { count: siblings.length, twins: twins?.map(({ object }) => object) ?? [] }];
    }),
  );
}

/** Identical objects may be intended, like a ReplicaSet's pods. They are duplicates if a run without faults has fewer. */
export function findDuplicate(
  groups: ReadonlyMap<string, Siblings>,
  withoutFaults: ReadonlyMap<string, Siblings> | undefined,
): Finding | undefined {
  for (const [key, { count, twins }] of groups) {
    const expected = withoutFaults?.get(key)?.count;
    if (twins.length === 0 || expected === undefined || count <= expected) continue;
    const names = twins.map(keyOfObject).join(', ');
    const message = `The extension created the same ${twins[0]!.kind} ${twins.length} times: ${names}. Without faults, there would be ${expected} instead of ${count}.`;
    return { type: 'duplicate', message };
  }
  return undefined;
}
