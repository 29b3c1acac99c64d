/**
 * What may change, refuse or account for a write before it is sent to its object's actor. A plug-in stands in a file of its own below `plug-ins/` and in the ordered table
 * of `default-plug-ins.ts`; it says which writes it looks at, and has a method for each stage in which it has something to do.
 */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { Allocation, Delete, Patch, Written } from '../../schemas/messages/resource.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';
import type { Originator, ResourceClient } from './resource-client.js';

/** As in Kubernetes' AdmissionReview. CONNECT opens a stream to an object. */
export type Operation = 'CREATE' | 'UPDATE' | 'DELETE' | 'CONNECT';

/** What decides whether a plug-in looks at a write. */
export interface WriteKind {
  readonly definition: KindDefinition;
  readonly operation: Operation;
  /** `status`, `scale`, `binding`, `exec`, …; '' for the object itself. */
  readonly subresource: string;
}

/** What the client wishes beside the object, as far as it says so. */
export type WriteOptions = Partial<
  Pick<Patch, 'fieldManager' | 'fieldValidation' | 'force'> &
    Pick<Delete, 'gracePeriodSeconds' | 'propagationPolicy' | 'preconditions'>
>;

/** One write, with all that is known of it. Objects are immutable, but for the draft that `change` gets. */
export interface AdmissionRequest extends WriteKind {
  /** The same in all stages, rounds and tries of one write. */
  readonly id: string;
  readonly key: ObjectKey;
  /** The client has named a whole collection. */
  readonly isUnnamed?: boolean | undefined;
  readonly originator: Originator;
  readonly dryRun: boolean;
  readonly options: WriteOptions;
  /** What the client is told beside the answer, whether the write is let in or not. Plug-ins add to it. */
  readonly warnings: string[];
  /** What is written: of a subresource its own kind (Scale, Binding, Eviction, PodExecOptions). Absent for a deletion. */
  readonly object?: KubeObject | undefined;
  /** As it is stored, in the same kind. Absent for a creation. */
  readonly oldObject?: KubeObject | undefined;
}

export interface AdmissionPlugIn {
  /** As Kubernetes calls it. */
  readonly name: string;
  /** Whose writes it is for; everybody's without it. Those of others cost nothing then. */
  isFor?(originator: Originator): boolean;
  /** Asked once for each kind of write, until `onChange` says that the answer may be another. */
  looksAt(write: WriteKind): boolean;
  /** Calls `listener` whenever `looksAt` may answer differently. */
  onChange?(listener: () => void): void;

  /** It runs foreign code (webhooks, policies): objects are shown with their managedFields, and after a change of its own, all plug-ins see the object once more. */
  readonly isForeign?: boolean;
  /**
   * First stage: answers the object to write in place of the request's, or nothing. `object` has its defaults and is not validated. That of a creation is nobody else's
   * yet, so it may also be completed in place, which costs less. Throws a StatusError to refuse.
   */
  change?(request: AdmissionRequest, round: 1 | 2): KubeObject | undefined | Promise<KubeObject | undefined>;
  /** Reserves what becomes a part of the object, such as a Service's addresses, before it is validated. */
  complete?(request: AdmissionRequest, cluster: ResourceClient): Hold;
  /** Asked after the first stage of a creation: whether it has nothing to check or reserve for this object, as far as it knows at once. Where that is so of all, the object is written without a look at what would be stored, which costs a fifth less. */
  letsPass?(request: AdmissionRequest): boolean;
  /** After validation: `object` is what will be stored. Throws a StatusError to refuse. */
  check?(request: AdmissionRequest): void | Promise<void>;
  /** After all checks: takes what the write uses of something that others share, such as a quota. */
  reserve?(request: AdmissionRequest, cluster: ResourceClient): Hold;
}

/** What one write takes from a stock. It is taken before the write and settled once the outcome is known; a process that dies in between leaves it to a controller. */
export interface Hold {
  /** Answers what must travel with the write, if anything. Throws the StatusError that refuses the write. */
  take(): Promise<Allocation | undefined>;
  /** After `take`: nothing was taken because of the state of the object, so the write counts only while that stays the same. */
  readonly restsOnVersion?: boolean;
  /** `written` is absent where nothing was written. Gives back what the write doesn't use. Never throws. */
  settle(written: Written | undefined): Promise<void>;
}
