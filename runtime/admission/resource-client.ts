/**
 * How everybody writes: controllers, scheduler and node-links, and the gateway for users. A write passes the plug-ins that look at it (write-pipeline.ts), then the
 * object's actor is asked, which is repeated inside the budget with the same id. All methods throw StatusErrors.
 */
import type { StatusError } from '../../schemas/errors.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';
import type { AskParameters } from '../actor/bus-directory.js';
import type { StoredObject } from '../../schemas/meta/stored-object.js';
import type { ResourceCache } from '../views/resource-cache.js';
import type { Account } from '../../schemas/messages/account.js';
import type { Bind, Create, Delete, Evict, Patch, Replace, Written } from '../../schemas/messages/resource.js';

/** Who originates a write. */
export interface Originator {
  readonly username: string;
  readonly uid?: string | undefined;
  readonly groups: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>> | undefined;
  readonly class: 'system' | 'user';
  /** What its writes are known by in managedFields, where they don't say it themselves. */
  readonly fieldManager?: string;
  /** Where plug-ins put what it is told beside the answer to its write, also if that is an error. Absent where nobody would read it. */
  readonly warnings?: string[];
  /** Tells the audit log something of its writes. Absent where none is kept. */
  readonly annotate?: ((key: string, value: string, level?: 'Request') => void) | undefined;
}

export interface AskOptions {
  readonly budgetMs?: number;
  /** Repeat-safe id; made by chance where absent. */
  readonly askId?: string;
  /** A deletion that nobody asked for, since the object's time is over: plug-ins don't see it. */
  readonly isExpiry?: boolean;
  /** One of a whole collection that is deleted: its request names no object, and so plug-ins see it. */
  readonly isUnnamed?: boolean;
  /** Thrown in place of creating an object that an update or an apply doesn't find. */
  readonly whyNoCreation?: StatusError | undefined;
}

/** What is asked of an object and stored nowhere: a stream to it, a token for it, a review. */
export interface UnstoredWrite {
  readonly definition: KindDefinition;
  readonly key: ObjectKey;
  readonly operation: 'CREATE' | 'CONNECT';
  readonly subresource: string;
  readonly object: KubeObject;
  readonly dryRun?: boolean | undefined;
}

/** An object to create: uid, resourceVersion and creationTimestamp are filled in on the way. */
export type Draft = Omit<KubeObject, 'metadata'> & { metadata: Partial<KubeObject['metadata']> };

/** How messages reach actors. */
export interface Asks {
  ask(parameters: AskParameters): Promise<unknown>;
}

export abstract class ResourceClient {
  /** The same client for another originator. */
  abstract as(originator: Originator): ResourceClient;

  /** The same client, whose messages go another way; `way` is given the one that they go now. `version`: the one in which it reads and writes objects of that type, in place of the stored one. */
  abstract by(
    way: (asks: Asks) => Asks,
    version?: { readonly definition: KindDefinition; readonly cache: ResourceCache },
  ): ResourceClient;

  /** `generateName` is resolved here, with up to 8 tries. */
  abstract create(type: string, draft: Draft, options?: AskOptions & Omit<Create, 'object'>): Promise<Written>;
  abstract replace(
    type: string,
    object: KubeObject,
    options?: AskOptions & Partial<Omit<Replace, 'object'>>,
  ): Promise<Written>;
  /** A server-side apply creates a missing object, unless it has preconditions: then it throws NotFoundError. */
  abstract patch(
    type: string,
    key: ObjectKey,
    patch: Omit<Patch, 'preconditions'> & Partial<Pick<Patch, 'preconditions'>>,
    options?: AskOptions,
  ): Promise<Written>;
  abstract delete(type: string, key: ObjectKey, message?: Partial<Delete>, options?: AskOptions): Promise<Written>;
  /** Answers no object, only its resourceVersion. */
  abstract bind(key: ObjectKey, message: Bind, options?: AskOptions): Promise<Written>;
  /** Deletes a pod that must make way, whatever its disruption budget says. */
  abstract evict(key: ObjectKey, message: Evict, options?: AskOptions): Promise<Written>;
  /** An eviction as through the API: a disruption budget may refuse it (429). `eviction` is the client's own object, if one was sent. */
  abstract evictWithinBudgets(key: ObjectKey, message: Evict, eviction?: KubeObject): Promise<Written>;
  /** Charges a quota, or corrects what it has been charged. Plug-ins don't see it. */
  abstract account(quota: ObjectKey, message: Account): Promise<Written>;
  /** Leads what no actor stores through the plug-ins. Answers the object as they have left it. */
  abstract admit(write: UnstoredWrite): Promise<KubeObject>;
  /** Fenced: undefined means that it really is absent. */
  abstract read(type: string, key: ObjectKey, options?: AskOptions): Promise<StoredObject | undefined>;

  /** Replaces the status of an object: `change` gets the newest object and returns the new status (undefined: nothing to do). Repeats on conflict up to 5 times; a changed uid ends it as NotFound. Answers no object, only its resourceVersion. */
  abstract updateStatus<T extends KubeObject>(
    type: string,
    key: ObjectKey,
    uid: string,
    change: (object: T) => T['status'] | undefined,
  ): Promise<Written | undefined>;

  /** Like updateStatus for the whole object. */
  abstract update<T extends KubeObject>(
    type: string,
    key: ObjectKey,
    uid: string,
    change: (object: T) => T | undefined,
  ): Promise<Written | undefined>;
}

/** Writes Kubernetes Events: aggregates repeats (count), bounds its queue, never fails or delays its caller. */
export abstract class EventRecorder {
  abstract record(event: {
    involved: {
      apiVersion: string;
      kind: string;
      namespace?: string;
      name: string;
      uid: string;
      fieldPath?: string;
      resourceVersion?: string;
    };
    type: 'Normal' | 'Warning';
    reason: string;
    message: string;
    /** reportingComponent, e.g. `deployment-controller`. */
    component: string;
    /** source.host / reportingInstance for node agents. */
    host?: string;
  }): void;
}
