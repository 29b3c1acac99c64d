/**
 * The interface of admission plugins, which can mutate, deny or account for a write before it is sent to the object's
 * actor. Each plugin has a file in `admission/plugins/`, listed in `default-plugins.ts`. It declares which writes it
 * handles, and implements a method for each stage that it takes part in.
 */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { Allocation, Delete, Patch, Written } from '../../schemas/messages/resource.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';
import type { Originator, ResourceClient } from './resource-client.js';

/** As in Kubernetes' AdmissionReview. CONNECT opens a stream to an object. */
export type Operation = 'CREATE' | 'UPDATE' | 'DELETE' | 'CONNECT';

/** The attributes that determine whether a plugin handles a write. */
export interface WriteKind {
  readonly definition: KindDefinition;
  readonly operation: Operation;
  /** `status`, `scale`, `binding`, `exec`, …; '' for the object itself. */
  readonly subresource: string;
}

/** The options that the client sent with the write. */
export type WriteOptions = Partial<
  Pick<Patch, 'fieldManager' | 'fieldValidation' | 'force' | 'isTakeover'> &
    Pick<Delete, 'gracePeriodSeconds' | 'propagationPolicy' | 'preconditions'>
>;

/** A write as plugins see it. The objects are immutable, except for the draft that `change` gets. */
export interface AdmissionRequest extends WriteKind {
  /** The same in all stages, rounds and attempts of one write. */
  readonly id: string;
  readonly key: ObjectKey;
  /** True if the write is part of a deletecollection. */
  readonly isUnnamed?: boolean | undefined;
  readonly originator: Originator;
  readonly dryRun: boolean;
  readonly options: WriteOptions;
  /** Warnings for the client, which are sent even if the write is denied. Plugins may add to them. */
  readonly warnings: string[];
  /**
   * The new object. A subresource may have its own kind (Scale, Binding, Eviction, PodExecOptions). Absent on DELETE.
   */
  readonly object?: KubeObject | undefined;
  /** The stored object, in the same kind. Absent on CREATE. */
  readonly oldObject?: KubeObject | undefined;
}

/** What is known about an update without reading the object. */
export interface PendingUpdate extends WriteKind {
  readonly key: ObjectKey;
  readonly namespace: string | undefined;
  /** False if the update leaves the field at this path as it is, whatever the object's state. */
  readonly mayChange: (...path: readonly string[]) => boolean;
}

export interface AdmissionPlugin {
  /** The name that Kubernetes uses. */
  readonly name: string;
  /** Restricts the plugin to some originators, at no cost to the others. By default it applies to all. */
  isFor?(originator: Originator): boolean;
  /** Whether the plugin handles this kind of write. The result is cached until `onChange` fires. */
  handles(write: WriteKind): boolean;
  /** Calls `listener` whenever the result of `handles` may have changed. */
  onChange?(listener: () => void): void;
  /**
   * Whether the plugin has nothing to do for this update, whatever the object's state. An update that all plugins
   * ignore is not conditional on a resourceVersion, so other writes cannot make it start again.
   */
  ignoresUpdate?(update: PendingUpdate): boolean;

  /**
   * True for webhooks and policies. They see objects with managedFields, and a mutation by them causes a second round
   * of all mutating plugins.
   */
  readonly isExternal?: boolean;
  /**
   * The mutating stage. Returns the mutated object, or undefined for no change. `object` is defaulted but not
   * validated. On CREATE it is not shared yet, so it may be modified in place, which is cheaper. Throws a StatusError
   * to deny.
   */
  change?(request: AdmissionRequest, round: 1 | 2): KubeObject | undefined | Promise<KubeObject | undefined>;
  /** Allocates values that become part of the object, such as a Service's addresses, before validation. */
  complete?(request: AdmissionRequest, cluster: ResourceClient): Hold;
  /**
   * Called after the mutating stage of a CREATE. Returns true if the plugin can tell synchronously that it has nothing
   * to check or reserve for this object. If all plugins do, the client skips computing the stored form, which saves a
   * fifth of the cost.
   */
  canSkip?(request: AdmissionRequest): boolean;
  /** The validating stage. `object` is validated and is what will be stored. Throws a StatusError to deny. */
  check?(request: AdmissionRequest): void | Promise<void>;
  /** After all checks, reserves what the write uses of a shared resource, such as a quota. */
  reserve?(request: AdmissionRequest, cluster: ResourceClient): Hold;
}

/**
 * A write's reservation of a shared resource. It is taken before the write and settled when the outcome is known. If
 * the process dies in between, a controller settles it.
 */
export interface Hold {
  /** Returns any allocation that must be sent with the write. Throws a StatusError to deny the write. */
  acquire(): Promise<Allocation | undefined>;
  /**
   * Set by `acquire` if the object's current state made a reservation unnecessary. The write must then be conditional on
   * the object's resourceVersion.
   */
  readonly dependsOnVersion?: boolean;
  /** Releases what the write did not use. `written` is undefined if nothing was written. Never throws. */
  settle(written: Written | undefined): Promise<void>;
}
