/** What may be asked of the actor of one API object, at `<type>/<key>`. Implemented by actors/resources/resource-actor.ts. */
import type { KubeObject } from '../meta/object.js';
import type { StoredObject } from '../meta/stored-object.js';
import type { Account } from './account.js';

export type FieldValidation = 'Strict' | 'Warn' | 'Ignore';
export type PropagationPolicy = 'Orphan' | 'Background' | 'Foreground';

/** Subresources through which an object is written. '' is the object itself. */
export type WriteTarget = '' | 'status' | 'scale' | 'finalize' | 'ephemeralcontainers' | 'resize' | 'approval';

export interface Preconditions {
  uid?: string;
  resourceVersion?: string;
}

/**
 * What a write takes from the cluster's stock (a Service's addresses and node ports), which its originator allocates beforehand, because an actor asks nobody. An actor that
 * finds it missing, or made for another state, answers `unsettled` with what it would write.
 */
export interface Allocation {
  /** The resourceVersion of the state that it was made for; '' for a create. */
  basis: string;
  /** In place of the spec that the write leads to. */
  spec: unknown;
  /** uids of the reservations that it counts on: the commit is refused once one of them has been taken away. */
  reservations: readonly string[];
}

/** For writes whose originator needs nothing but the resourceVersion of the answer. `stored` then comes without the object's bytes, which are most of an answer. */
interface BriefAnswer {
  isBrief?: boolean;
}

interface WriteOptions extends BriefAnswer {
  /** Only for Services. The name is that of the first release, as hosts of two versions work together during an upgrade. */
  settled?: Allocation;
  /** The object has been completed and judged by its sender, in another version of its type: it is stored as it is. */
  isJudged?: boolean;
  /** The JSON of metadata.managedFields as it is to be, where the originator has judged that too. */
  managers?: string;
  /** Replaces a bundled CRD that holds no objects, so its earlier storage versions no longer have to be kept. */
  isTakeover?: boolean | undefined;
  /** Everything but the commit happens. */
  dryRun?: boolean;
  fieldValidation?: FieldValidation;
  /** The name of the writer in `metadata.managedFields`. */
  fieldManager?: string;
}

export interface Create extends WriteOptions {
  /** Decoded and admitted. metadata.uid has been chosen by the originator (so that a repeat makes the same object). */
  object: KubeObject;
  /** The uid of the namespace that it was admitted to: the guard `closed/<uid>` must be absent. */
  namespaceUid?: string;
  /** Only for custom types: the uid of the definition, guarded in the same way. */
  definitionUid?: string | undefined;
  /** The fields that belong to its creator, as `fieldsV1`, where admission has added others since. */
  ownFields?: string;
  /** It was created by being applied. Needs `ownFields`. */
  isApplied?: boolean;
}

export interface Replace extends WriteOptions {
  object: KubeObject;
  target: WriteTarget;
  /** Beside its metadata, `object` has only the status: the rest is as stored, which the resourceVersion in `preconditions` names. */
  isStatusAlone?: boolean;
  /** From the object's metadata where the client sent them. */
  preconditions: Preconditions;
  /** Set where a PUT may create (with the uid to use). */
  createUid?: string;
  namespaceUid?: string;
}

export interface Patch extends WriteOptions {
  patchType: 'json' | 'merge' | 'strategic' | 'apply';
  /** `apply`: take over the fields that others own. */
  force?: boolean;
  /** Parsed body. What is applied has been checked (apply/check-applied.ts). */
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

/** Pods only. The bind is refused unless the guards hold: the bidder's right to the node, and the auctioneer's. */
export interface Bind extends BriefAnswer {
  uid: string;
  node: string;
  guards: readonly Guard[];
  /** What the pod gets with its node, beside its own. */
  labels?: Readonly<Record<string, string>>;
  annotations?: Readonly<Record<string, string>>;
  /** Plug-ins have seen it already, as the Binding of another scheduler. */
  isAdmitted?: boolean;
}

/** Pods only: sets DisruptionTarget and deletes. */
export interface Evict {
  preconditions: Preconditions;
  gracePeriodSeconds?: number;
  dryRun?: boolean;
  /** Condition DisruptionTarget's reason and message: `EvictionByEvictionAPI`, `DeletionByTaintManager`, … */
  reason: string;
  message: string;
}

/** A named field beside a type's objects that a commit requires to equal `value`, or to be absent (null). */
export interface Guard {
  name: string;
  value: string | null;
}

/**
 * `unchanged`: the write would have changed nothing, so nothing was committed. `terminating`: a delete that waits for grace or finalizers. `unsettled`: nothing was
 * committed, since the originator must settle it first (the client does, so nobody else meets this).
 */
export type WriteResult = 'created' | 'updated' | 'unchanged' | 'terminating' | 'deleted' | 'dry-run' | 'unsettled';

export interface Written {
  result: WriteResult;
  /** As now stored (or, for `deleted`, as last stored, with the deletion's resourceVersion). */
  stored: StoredObject;
  warnings: readonly string[];
}

/** Whether the ask leaves everything as it is, so that nothing is lost if nobody knows what became of it. */
export const writesNothing = (method: string, message: unknown): boolean =>
  method === 'read' ||
  (typeof message === 'object' && message !== null && 'dryRun' in message && message.dryRun === true);

/** Each method throws a StatusError (schemas/errors.ts). Each may be repeated with the same ask id. */
export interface ResourceProtocol {
  create(message: Create): Promise<Written>;
  replace(message: Replace): Promise<Written>;
  patch(message: Patch): Promise<Written>;
  delete(message: Delete): Promise<Written>;
  bind(message: Bind): Promise<Written>;
  evict(message: Evict): Promise<Written>;
  account(message: Account): Promise<Written>;
  /** A fenced read: undefined means that it really is absent. */
  read(message: Record<string, never>): Promise<StoredObject | undefined>;
}
