/** A view of a copied type: the copies without their contents, and of all other objects whether they are originals. */
import { createHash } from 'node:crypto';
import type { ViewSpec } from '../../../../runtime/views/view.js';
import { hasClaimTemplates } from '../../../../schemas/federation/claim-retention.js';
import { isPropagatedObject } from '../../../../schemas/federation/propagated-types.js';
import {
  CLAIM_TYPE,
  COPIED_WORKLOAD_TYPES,
  COPY_OF_ANNOTATION,
  copyNameOf,
  runsAsCopies,
} from '../../../../schemas/federation/site-copies.js';
import type { Manifest, MemberObject } from '../../../../schemas/federation/work.js';
import {
  controllerOf,
  type Job,
  keyOf,
  type KubeObject,
  type ObjectKey,
  type StatefulSet,
} from '../../../../schemas/meta/object.js';
import { isJsonObject } from '../../../../schemas/patch/json-value.js';
import { SITE_LABEL } from '../../../../schemas/sites/site.js';
import { finishOf } from '../../../../actors/controllers/workloads/job/job-finish.js';
import { referencesIn } from '../objects/references.js';

/** The revision from which a copy was made. */
export const REVISION_ANNOTATION = 'troupe.dev/copy-revision';
/** Under a staged rollout, the approved revision when the copy was written. */
export const APPROVED_ANNOTATION = 'troupe.dev/approved-revision';
/** The Placement's `sites` when a workload's copy was written. */
export const SELECTOR_ANNOTATION = 'troupe.dev/selected-by';
/** While the site owns the replicas of a copy, the number that its original specifies. */
export const SCALED_FROM_ANNOTATION = 'troupe.dev/scaled-from';

/** They mark a Job's copy that outlives its original. The annotation is a `Deferral` as JSON. */
export const DEFERRED_LABEL = 'troupe.dev/deferred';
export const DEFERRED_ANNOTATION = 'troupe.dev/deferred-from';

export interface Deferral {
  /** The original's UID and creation time. */
  readonly uid: string;
  readonly creationTimestamp: string;
  /** Orders the Jobs that were created in the same second. */
  readonly atMs: number;
  /** The site gets no new versions of its workloads until the Job has succeeded. */
  readonly isBlocking: boolean;
}

export interface Copy {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly site: string;
  readonly originalKey: ObjectKey;
  /** Undefined if the original was deleted without its dependents. */
  readonly originalUid: string | undefined;
  readonly deferral: Deferral | undefined;
  readonly revision: string;
  readonly approvedRevision: string | undefined;
  readonly selector: string;
  readonly scaledFrom: number | undefined;
  /** A StatefulSet with claims of its own. */
  readonly hasClaims: boolean;
  /** It runs no pods, and stays in a deselected site: a finished Job, or a stopped StatefulSet with claims. */
  readonly isAtRest: boolean;
  readonly fingerprint: string;
  readonly isTerminating: boolean;
  readonly object: MemberObject;
}

export interface CopiedTypeItem {
  readonly key: ObjectKey;
  readonly namespace: string;
  /** Whether it has copies, given that its namespace is one for sites. */
  readonly isOriginal: boolean;
  /** All sites use the object itself. That is not so for an original that is being deleted. */
  readonly isShared: boolean;
  readonly copy: Copy | undefined;
  /** For a site's workload that may still start pods, the IDs of the objects that they need. */
  readonly references: readonly string[] | undefined;
  /** For a StatefulSet that has copies, the names of its claims without their ordinals. */
  readonly claimStems: readonly string[] | undefined;
}

export const withoutOwners = (object: KubeObject): KubeObject => ({
  ...object,
  metadata: { ...object.metadata, ownerReferences: [] },
});

export const isOriginal = (type: string, object: KubeObject): boolean =>
  !object.metadata.deletionTimestamp && hasCopies(type, object);

export function hasCopies(type: string, object: KubeObject): boolean {
  // The ReplicaSets of an original Deployment only record its revisions.
  if (!runsAsCopies(type, object) || (type === 'replicasets.apps' && controllerOf(object)?.kind === 'Deployment'))
    return false;
  // No other controller runs it, even if it was stored with a misspelled annotation.
  if (COPIED_WORKLOAD_TYPES.includes(type)) return true;
  const { deletionTimestamp: _, ...metadata } = object.metadata;
  // What an operator generates is copied too, because the operator does not run in each site.
  return isPropagatedObject(type, withoutOwners({ ...object, metadata }));
}

const sortKeys = (_: string, value: unknown): unknown =>
  isJsonObject(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value;

/** Covers what the controller restores, except for the replicas. */
export function fingerprintOf(type: string, object: Manifest): string {
  const { replicas: _, ...spec } = (object['spec'] ?? {}) as Record<string, unknown>;
  const parts = [object.metadata.labels, object['data'], object['binaryData']];
  const text = JSON.stringify([...parts, type === CLAIM_TYPE ? spec['resources'] : spec], sortKeys);
  return createHash('sha256').update(text).digest('base64').slice(0, 22);
}

function deferralOf({ kind, metadata }: KubeObject): Deferral | undefined {
  const text = kind === 'Job' ? metadata.annotations?.[DEFERRED_ANNOTATION] : undefined;
  try {
    const deferral = text === undefined ? undefined : (JSON.parse(text) as Deferral);
    return typeof deferral?.creationTimestamp === 'string' ? deferral : undefined;
  } catch {
    return undefined;
  }
}

function referencesOf(type: string, object: KubeObject): string[] | undefined {
  const { metadata, spec } = object;
  if (metadata.labels?.[SITE_LABEL] === undefined || !spec) return undefined;
  const isReplaced = controllerOf(object)?.kind === 'Deployment' && type === 'replicasets.apps' && spec.replicas === 0;
  return isReplaced || (type === 'jobs.batch' && finishOf(object as Job))
    ? undefined
    : referencesIn(metadata.namespace, spec);
}

function claimStemsOf(type: string, object: KubeObject): string[] | undefined {
  if (!hasClaimTemplates(object) || !hasCopies(type, object)) return undefined;
  const templates = (object as StatefulSet).spec.volumeClaimTemplates ?? [];
  return templates.map(({ metadata }) => `${metadata?.name}-${object.metadata.name}`);
}

export function copyOf(type: string, object: KubeObject): Copy | undefined {
  const { name, namespace, uid, generation, labels, annotations, deletionTimestamp } = object.metadata;
  const [site, original, owner] = [labels?.[SITE_LABEL], annotations?.[COPY_OF_ANNOTATION], controllerOf(object)];
  // The ReplicaSets of a Deployment's copy inherit its labels and annotations.
  if (site === undefined || original === undefined || (owner && owner.kind !== object.kind)) return undefined;
  // An object that a user has cloned from a copy has its annotations, but another name.
  if (name !== copyNameOf(original, site)) return undefined;
  const [scaledFrom, hasClaims] = [annotations![SCALED_FROM_ANNOTATION], hasClaimTemplates(object)];
  const deferral = deferralOf(object);
  return {
    key: keyOf(namespace, name),
    uid,
    site,
    originalKey: keyOf(namespace, original),
    originalUid: owner?.uid ?? deferral?.uid,
    deferral,
    revision: annotations![REVISION_ANNOTATION] ?? '',
    approvedRevision: annotations![APPROVED_ANNOTATION],
    selector: annotations![SELECTOR_ANNOTATION] ?? '',
    scaledFrom: scaledFrom === undefined ? undefined : Number(scaledFrom),
    hasClaims,
    isAtRest: type === 'jobs.batch' ? Boolean(finishOf(object as Job)) : hasClaims && object['spec'].replicas === 0,
    fingerprint: fingerprintOf(type, object),
    isTerminating: deletionTimestamp !== undefined,
    object: { generation, replicas: object['spec']?.replicas, status: object['status'] },
  };
}

const specs = new Map<string, ViewSpec<CopiedTypeItem>>();

/** `originals` indexes the originals by namespace, `copies` the copies by their original's key, and `site` by `namespace/site`. */
export function copiedTypeView(type: string): ViewSpec<CopiedTypeItem> {
  const spec = specs.get(type) ?? {
    type,
    project: (object, key) => ({
      key,
      namespace: object.metadata.namespace ?? '',
      isOriginal: isOriginal(type, object),
      isShared: !hasCopies(type, object),
      copy: copyOf(type, object),
      references: referencesOf(type, object),
      claimStems: claimStemsOf(type, object),
    }),
    indexes: {
      originals: (item) => (item.isShared ? [] : [item.namespace]),
      copies: ({ copy }) => (copy ? [copy.originalKey] : []),
      references: ({ references = [] }) => references,
      claimStems: ({ namespace, claimStems = [] }) => claimStems.map((stem) => keyOf(namespace, stem)),
      deferred: ({ namespace, copy }) => (copy?.deferral ? [namespace, keyOf(namespace, copy.site)] : []),
      site: ({ namespace, copy }) => (copy && !copy.isAtRest ? [keyOf(namespace, copy.site)] : []),
    },
  };
  specs.set(type, spec);
  return spec;
}
