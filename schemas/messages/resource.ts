/** Messages to the actor of one API object, at `<type>/<key>`. Implemented by actors/resources/resource-actor.ts. */
import type { KubeObject } from '../meta/object.js';
import type { StoredObject } from '../meta/stored-object.js';
import type { QuotaAccounting } from './quota-accounting.js';

export type FieldValidation = 'Strict' | 'Warn' | 'Ignore';
export type PropagationPolicy = 'Orphan' | 'Background' | 'Foreground';

/** The subresource through which an object is written; '' is the object itself. */
export type WriteTarget = '' | 'status' | 'scale' | 'finalize' | 'ephemeralcontainers' | 'resize' | 'approval';

export interface Preconditions {
  uid?: string;
  resourceVersion?: string;
}

/**
 * Cluster-wide resources that a write needs: a Service's IP addresses and node ports. The originator allocates them in
 * advance, because a resource actor sends no requests. If the allocation is missing or was made for another state, the
 * actor replies `unsettled` with the object that it would write.
 */
export interface Allocation {
  /** The resourceVersion that the allocation was made for; '' for a create. */
  basis: string;
  /** Replaces the spec that the write would produce. */
  spec: unknown;
  /**
   * The uids of the reservations that the allocation depends on. The commit is rejected if one of them has been
   * released.
   */
  reservations: readonly string[];
}

/**
 * For originators that need only the resulting resourceVersion. The reply's `stored` then omits the object's bytes,
 * which make up most of a reply.
 */
interface BriefReplyOption {
  isBrief?: boolean;
}

interface WriteOptions extends BriefReplyOption {
  /**
   * Only for Services. The name is that of the first release, as hosts of two versions work together during an upgrade.
   */
  settled?: Allocation;
  /** The sender has already defaulted and validated the object, in another version of its type. It is stored as is. */
  isJudged?: boolean;
  /** The final metadata.managedFields as JSON, if the originator has computed that too. */
  managers?: string;
  /** Replaces a bundled CRD that holds no objects, so its earlier storage versions no longer have to be kept. */
  isTakeover?: boolean | undefined;
  /** Runs every step except the commit. */
  dryRun?: boolean;
  fieldValidation?: FieldValidation;
  /** The name of the writer in `metadata.managedFields`. */
  fieldManager?: string;
}

export interface Create extends WriteOptions {
  /** Decoded and admitted. The originator chooses metadata.uid, so that a retry creates the same object. */
  object: KubeObject;
  /** The uid of the namespace that the object was admitted to. The guard `closed/<uid>` must be absent. */
  namespaceUid?: string;
  /** For custom resources: the uid of the CRD, guarded in the same way. */
  definitionUid?: string | undefined;
  /** The fields that the creator owns, as `fieldsV1`. Set if admission has added other fields. */
  ownFields?: string;
  /** The object is created by server-side apply. Requires `ownFields`. */
  isApplied?: boolean;
}

export interface Replace extends WriteOptions {
  object: KubeObject;
  target: WriteTarget;
  /**
   * `object` contains only metadata and status. The rest is taken from the stored object with the resourceVersion in
   * `preconditions`.
   */
  isStatusAlone?: boolean;
  /** Taken from the object's metadata, if the client set them. */
  preconditions: Preconditions;
  /** The uid to use if the PUT may create the object. */
  createUid?: string;
  namespaceUid?: string;
  /** Fences the auctioneer's writes to ResourceClaims. */
  guards?: readonly Guard[];
}

export interface Patch extends WriteOptions {
  patchType: 'json' | 'merge' | 'strategic' | 'apply';
  /** For `apply`: take over fields that other managers own. */
  force?: boolean;
  /** The parsed request body. An apply patch has already been validated (apply/check-applied.ts). */
  patch: unknown;
  target: WriteTarget;
  preconditions: Preconditions;
}

export interface Delete {
  dryRun?: boolean;
  preconditions: Preconditions;
  gracePeriodSeconds?: number;
  propagationPolicy?: PropagationPolicy;
}

/** Binds a pod to a node. Rejected unless the guards hold, which fence the node's bidder and the auctioneer. */
export interface Bind extends BriefReplyOption {
  uid: string;
  node: string;
  guards: readonly Guard[];
  /** Labels and annotations to add to the pod when it is bound. */
  labels?: Readonly<Record<string, string>>;
  annotations?: Readonly<Record<string, string>>;
  /** The binding comes from another scheduler and has already passed admission. */
  isAdmitted?: boolean;
}

/** Evicts a pod: sets its DisruptionTarget condition and deletes it. */
export interface Evict {
  preconditions: Preconditions;
  gracePeriodSeconds?: number;
  dryRun?: boolean;
  /** The reason of the DisruptionTarget condition: `EvictionByEvictionAPI`, `DeletionByTaintManager`, … */
  reason: string;
  message: string;
}

/**
 * A commit precondition on a named field that is stored alongside a type's objects. The field must equal `value`, or be
 * absent if `value` is null.
 */
export interface Guard {
  name: string;
  value: string | null;
}

/**
 * The outcome of a write.
 * - `unchanged`: the write was a no-op, so nothing was committed.
 * - `terminating`: a delete is waiting for the grace period or for finalizers.
 * - `unsettled`: nothing was committed, because the originator must first make an `Allocation`. The client handles
 *   this, so callers never see it.
 */
export type WriteResult = 'created' | 'updated' | 'unchanged' | 'terminating' | 'deleted' | 'dry-run' | 'unsettled';

export interface Written {
  result: WriteResult;
  /** The stored object. For `deleted`, its last state with the resourceVersion of the deletion. */
  stored: StoredObject;
  warnings: readonly string[];
}

/** Whether the request has no side effects, so that an unknown outcome is harmless. */
export const isReadOnlyRequest = (method: string, message: unknown): boolean =>
  method === 'read' ||
  (typeof message === 'object' && message !== null && 'dryRun' in message && message.dryRun === true);

/** Every method can throw a StatusError (schemas/errors.ts), and can be retried with the same ask id. */
export interface ResourceProtocol {
  create(message: Create): Promise<Written>;
  replace(message: Replace): Promise<Written>;
  patch(message: Patch): Promise<Written>;
  delete(message: Delete): Promise<Written>;
  bind(message: Bind): Promise<Written>;
  evict(message: Evict): Promise<Written>;
  account(message: QuotaAccounting): Promise<Written>;
  /** A fenced read: undefined means that the object definitely does not exist. */
  read(message: Record<string, never>): Promise<StoredObject | undefined>;
}
