/**
 * The client for all writes: by controllers, the scheduler, node links, and the gateway on behalf of users. A write
 * passes the matching admission plugins (write-pipeline.ts) and is then sent to the object's actor. The ask is retried
 * with the same ID within its time budget. All methods throw StatusError.
 */
import type { TypeVersions } from '../../schemas/apply/other-versions.js';
import type { StatusError } from '../../schemas/errors.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { KubeObject, ObjectKey } from '../../schemas/meta/object.js';
import type { AskParameters } from '../actor/bus-directory.js';
import type { StoredObject } from '../../schemas/meta/stored-object.js';
import type { ResourceCache } from '../views/resource-cache.js';
import type { QuotaAccounting } from '../../schemas/messages/quota-accounting.js';
import type { Bind, Create, Delete, Evict, Patch, Replace, Written } from '../../schemas/messages/resource.js';

/** The identity that makes a write. */
export interface Originator {
  readonly username: string;
  readonly uid?: string | undefined;
  readonly groups: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>> | undefined;
  readonly class: 'system' | 'user';
  /** The request's User-Agent header. The client chooses it, so it must grant nothing. */
  readonly userAgent?: string | undefined;
  /** The default field manager of its writes. */
  readonly fieldManager?: string;
  /** Collects the plugins' warnings, which are sent with error responses too. Absent if nothing reads them. */
  readonly warnings?: string[];
  /** Adds an annotation to the audit event. Absent if auditing is disabled. */
  readonly annotate?: ((key: string, value: string, level?: 'Request') => void) | undefined;
}

export interface AskOptions {
  readonly budgetMs?: number;
  /** The idempotency ID. Random by default. */
  readonly askId?: string;
  /** The object is deleted because it has expired, not on request, so admission is skipped. */
  readonly isExpiry?: boolean;
  /** The deletion is part of a deletecollection, so plugins see a request without a name. */
  readonly isUnnamed?: boolean;
  /** If set, an update or apply of a missing object throws this error instead of creating it. */
  readonly creationError?: StatusError | undefined;
}

/** A request that passes admission but is not stored, such as a stream, a TokenRequest or a review. */
export interface UnstoredWrite {
  readonly definition: KindDefinition;
  readonly key: ObjectKey;
  readonly operation: 'CREATE' | 'CONNECT';
  readonly subresource: string;
  readonly object: KubeObject;
  readonly dryRun?: boolean | undefined;
  /** Skips the mutating stage. */
  readonly isFinal?: boolean;
}

/** An object to create. Its uid, resourceVersion and creationTimestamp are set during the write. */
export type Draft = Omit<KubeObject, 'metadata'> & { metadata: Partial<KubeObject['metadata']> };

/** The transport to actors. */
export interface Asks {
  ask(parameters: AskParameters): Promise<unknown>;
}

/** A version in which the objects of a type are converted for reads and writes. */
export interface ServedVersion {
  readonly definition: KindDefinition;
  readonly cache: ResourceCache;
  readonly versions?: TypeVersions | undefined;
}

export abstract class ResourceClient {
  /** Returns a client for another originator. */
  abstract as(originator: Originator): ResourceClient;

  /**
   * Returns a client whose transport is wrapped by `decorate`. With `version`, it reads and writes objects of that type
   * in that version instead of the storage version.
   */
  abstract by(decorate: (asks: Asks) => Asks, version?: ServedVersion): ResourceClient;

  /** Resolves `generateName`, with up to 8 attempts. */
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
  /** The reply has only the resourceVersion, not the object. */
  abstract bind(key: ObjectKey, message: Bind, options?: AskOptions): Promise<Written>;
  /** Deletes a pod regardless of its disruption budget. */
  abstract evict(key: ObjectKey, message: Evict, options?: AskOptions): Promise<Written>;
  /**
   * Evicts a pod as the Eviction API does, so a disruption budget may deny it with a 429. `eviction` is the object that
   * the client sent, if any.
   */
  abstract evictWithinBudgets(key: ObjectKey, message: Evict, eviction?: KubeObject): Promise<Written>;
  /** Charges a quota or corrects its usage. Skips admission. */
  abstract account(quota: ObjectKey, message: QuotaAccounting): Promise<Written>;
  /** Runs admission for a request that is not stored. Returns the object as the plugins mutated it. */
  abstract admit(write: UnstoredWrite): Promise<KubeObject>;
  /** A fenced read: undefined means that the object does not exist, not that a cache is behind. */
  abstract read(type: string, key: ObjectKey, options?: AskOptions): Promise<StoredObject | undefined>;

  /**
   * Replaces an object's status. `change` gets the object and returns the new status, or undefined for no change. On a
   * conflict it is called again with the latest object, for up to 5 attempts. Throws NotFoundError if the UID has
   * changed. The reply has only the resourceVersion, not the object.
   */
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

/** Writes Kubernetes Events. Counts repeats, bounds its queue, and never fails or delays its caller. */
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
