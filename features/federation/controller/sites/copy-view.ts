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
import { controllerOf, type Job, keyOf, type KubeObject, type ObjectKey } from '../../../../schemas/meta/object.js';
import { isJsonObject } from '../../../../schemas/patch/json-value.js';
import { SITE_LABEL } from '../../../../schemas/sites/site.js';
import { finishOf } from '../../../../actors/controllers/workloads/job/job-finish.js';

/** The revision from which a copy was made. */
export const REVISION_ANNOTATION = 'troupe.dev/copy-revision';
/** Under a staged rollout, the approved revision when the copy was written. */
export const APPROVED_ANNOTATION = 'troupe.dev/approved-revision';
/** The Placement's `sites` when a workload's copy was written. */
export const SELECTOR_ANNOTATION = 'troupe.dev/selected-by';
/** While the site owns the replicas of a copy, the number that its original specifies. */
export const SCALED_FROM_ANNOTATION = 'troupe.dev/scaled-from';

export interface Copy {
  readonly key: ObjectKey;
  readonly uid: string;
  readonly site: string;
  readonly originalKey: ObjectKey;
  /** Undefined if the original was deleted without its dependents. */
  readonly originalUid: string | undefined;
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

export function copyOf(type: string, object: KubeObject): Copy | undefined {
  const { name, namespace, uid, generation, labels, annotations, deletionTimestamp } = object.metadata;
  const [site, original, owner] = [labels?.[SITE_LABEL], annotations?.[COPY_OF_ANNOTATION], controllerOf(object)];
  // The ReplicaSets of a Deployment's copy inherit its labels and annotations.
  if (site === undefined || original === undefined || (owner && owner.kind !== object.kind)) return undefined;
  // An object that a user has cloned from a copy has its annotations, but another name.
  if (name !== copyNameOf(original, site)) return undefined;
  const [scaledFrom, hasClaims] = [annotations![SCALED_FROM_ANNOTATION], hasClaimTemplates(object)];
  return {
    key: keyOf(namespace, name),
    uid,
    site,
    originalKey: keyOf(namespace, original),
    originalUid: owner?.uid,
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
    }),
    indexes: {
      originals: (item) => (item.isShared ? [] : [item.namespace]),
      copies: ({ copy }) => (copy ? [copy.originalKey] : []),
      site: ({ namespace, copy }) => (copy && !copy.isAtRest ? [keyOf(namespace, copy.site)] : []),
    },
  };
  specs.set(type, spec);
  return spec;
}
