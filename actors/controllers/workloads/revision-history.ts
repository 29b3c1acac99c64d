/**
 * Maintains the ControllerRevisions of a DaemonSet or StatefulSet: one per recent pod template, with the highest number
 * for the current one. Pure.
 */
import { revisionTimeAnnotation } from '../../../schemas/workloads/revision-time.js';
import type { Draft } from '../../../runtime/writes/resource-client.js';
import { podTemplateHash } from '../../../schemas/kinds/apps/pod-template-hash.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import {
  type ControllerRevision,
  controllerRef,
  type KubeObject,
  type PodTemplateSpec,
} from '../../../schemas/meta/object.js';
import type { ObjectWrite } from './object-write.js';
import { revisionData, areTemplatesEquivalent, templateOf } from './revision-data.js';
import { type OwnedRevisions, revisionsView } from './revisions.js';

const KEPT = 10;

const { type } = revisionsView;

type Revised = KubeObject & {
  readonly spec: { readonly template: PodTemplateSpec; readonly revisionHistoryLimit?: number };
  readonly status?: { readonly collisionCount?: number };
};

export interface KnownRevisions extends OwnedRevisions {
  /** Dates a rollback. */
  readonly nowMs?: number;
  /** Whether a pod uses the revision, in which case it is not deleted. */
  readonly isLive: (revision: ControllerRevision) => boolean;
}

/** The differences between DaemonSets and StatefulSets. */
export interface HistoryRules {
  /** The label that holds the revision's hash. */
  readonly hashLabel: string;
  /** Whether revisions in use count towards `revisionHistoryLimit`. */
  readonly countsLive: boolean;
  /** Whether duplicate revisions of the current template are merged. */
  readonly merges: boolean;
}

export const daemonSetHistory: HistoryRules = {
  hashLabel: 'controller-revision-hash',
  countsLive: true,
  merges: true,
};
export const statefulSetHistory: HistoryRules = {
  hashLabel: 'controller.kubernetes.io/hash',
  countsLive: false,
  merges: false,
};

export interface History {
  /** The name of the current template's revision. */
  readonly current: string;
  readonly hash: string;
  /** For the status. */
  readonly collisionCount: number | undefined;
  /** Writes that create the current revision or make it the newest again. They must precede any pod that uses it. */
  readonly writes: readonly ObjectWrite[];
  /** Revisions with the same data as the current one, created by others. Deleted once no pod refers to them. */
  readonly duplicates: readonly ControllerRevision[];
  /** Deletions of old revisions, to be applied last. */
  readonly removals: readonly ObjectWrite[];
}

export function historyOf(owner: Revised, known: KnownRevisions, rules: HistoryRules): History {
  const revisions = [...known.owned].sort((a, b) => a.revision - b.revision);
  const newest = revisions.at(-1);
  const found = revisionOf(owner.spec.template, revisions);
  const duplicates = revisions.filter(
    (candidate) => rules.merges && candidate !== found && deepEqual(candidate.data, found?.data),
  );
  const others = revisions.filter((candidate) => candidate !== found && !duplicates.includes(candidate));
  const removals = obsolete(owner, others, known, rules);
  if (!found) return { ...newRevision(owner, (newest?.revision ?? 0) + 1, known, rules), duplicates, removals };
  const { name, labels } = found.metadata;
  // A manually created revision may lack the hash label that distinguishes pods.
  const hash = labels?.[rules.hashLabel] ?? name;
  const revision = found === newest ? found.revision : newest!.revision + 1;
  const dated = found !== newest && {
    annotations: { ...found.metadata.annotations, ...revisionTimeAnnotation(revision, known.nowMs) },
  };
  const metadata = { ...found.metadata, ...dated, labels: { ...labels, [rules.hashLabel]: hash } };
  const isUpToDate = found === newest && labels?.[rules.hashLabel] !== undefined;
  return {
    current: name,
    hash,
    collisionCount: owner.status?.collisionCount,
    writes: isUpToDate ? [] : [{ type, replace: { ...found, metadata, revision } }],
    duplicates,
    removals,
  };
}

/** Prefers a revision with equal data. Others can differ by a default that was added since, or by zero values. */
function revisionOf(template: PodTemplateSpec, revisions: readonly ControllerRevision[]) {
  const data = revisionData(template);
  const same = revisions.findLast((revision) => deepEqual(revision.data, data));
  return same ?? revisions.findLast((revision) => areTemplatesEquivalent(templateOf(revision), template));
}

function newRevision(owner: Revised, revision: number, { isTaken }: KnownRevisions, { hashLabel }: HistoryRules) {
  const { template } = owner.spec;
  const { name, namespace, annotations } = owner.metadata;
  let { collisionCount } = owner.status ?? {};
  let hash = podTemplateHash(template, collisionCount);
  while (isTaken(`${name}-${hash}`)) {
    collisionCount = (collisionCount ?? 0) + 1;
    hash = podTemplateHash(template, collisionCount);
  }
  const draft: Draft = {
    apiVersion: 'apps/v1',
    kind: 'ControllerRevision',
    metadata: {
      name: `${name}-${hash}`,
      namespace,
      labels: { ...template.metadata?.labels, [hashLabel]: hash },
      ...(annotations && { annotations }),
      ownerReferences: [controllerRef(owner)],
    },
    data: revisionData(template),
    revision,
  };
  return { current: `${name}-${hash}`, hash, collisionCount, writes: [{ type, create: draft }] };
}

/** Deletes the oldest unused revisions beyond `revisionHistoryLimit`. A negative limit keeps all. */
function obsolete(owner: Revised, others: readonly ControllerRevision[], known: KnownRevisions, rules: HistoryRules) {
  const limit = owner.spec.revisionHistoryLimit ?? KEPT;
  const unused = others.filter((revision) => !known.isLive(revision));
  const surplus = (rules.countsLive ? others : unused).length - limit;
  if (limit < 0 || surplus <= 0) return [];
  return unused.slice(0, surplus).map((remove): ObjectWrite => ({ type, remove }));
}
