/** Operators: controllers that turn each object of a kind into children and a status. */
import type { IOwnerReference } from '../../schemas/api/meta-v1.js';
import type { Awaitable, Context, Definition, Duration, Reference, UnknownFields } from './context.js';
import type { OperatorTest } from './extension-tests.js';
import type { Kind, Manifest, ObjectOf } from './kind.js';
import type { Resource } from './resource.js';
import type { InputOf, Schema } from './schema.js';

/**
 * Direct access to the kinds in `writes`, for what `children` cannot express. Objects without a namespace use
 * that of the current object. If the API server rejects a request, the error has its `code` and `reason`.
 */
export interface Client {
  /** Reads from the API server, not from the cache. */
  get<K extends Kind>(kind: K, reference: Reference): Promise<ObjectOf<K> | undefined>;
  /** Fails with code 409 if the object exists. */
  create(object: Manifest): Promise<ObjectOf<Kind>>;
  /** Creates or updates an object by server-side apply. */
  apply(object: Manifest): Promise<ObjectOf<Kind>>;
  /** Sends a JSON merge patch, in which `null` removes a field. */
  patch<K extends Kind>(kind: K, reference: Reference, patch: object): Promise<ObjectOf<K>>;
  /** Succeeds if the object does not exist. With a `uid`, as in `metadata`, it spares a newer object of that name. */
  delete(kind: Kind, reference: Reference | { name: string; namespace?: string; uid: string }): Promise<void>;
}

/** The second argument of `reconcile` and `finalize`. */
export interface OperatorContext<External = unknown> extends Context<External> {
  /** The current object's children of a kind in `owns`, by name. If it is cluster-scoped, by `namespace/name`. */
  readonly children: <K extends Kind>(kind: K) => ReadonlyMap<string, ObjectOf<K>>;
  /**
   * A durable timer: true once `after` has passed since the first run that called it. It survives restarts, and
   * `reconcile` runs when it is due. A run that does not call it resets it.
   */
  readonly timer: (name: string, after: Duration) => boolean;
  /** True in the first run and then once in each `period`. It stays true until a run succeeds. */
  readonly every: (name: string, period: Duration) => boolean;
  /** Reads and writes the kinds in `writes` directly. */
  readonly client: Client;
  /** An owner reference to the current object, which makes an object that `client` creates a child. */
  readonly owner: IOwnerReference;
}

/** What `reconcile` returns. Whatever it omits stays as it is. */
export interface Result<Status = never> {
  /**
   * All objects that should exist, of kinds in `owns`. They are applied in order, and other children are deleted. To
   * leave a child as it is, return it as the context's `children` gave it.
   */
  readonly children?: readonly Manifest[];
  /** Replaces the status. It is written after the children. */
  readonly status?: Status;
  /** Deletes the object itself, instead of writing its children and status. The definition must set `deletes`. */
  readonly delete?: boolean;
  /** Runs `reconcile` again after this time, for example to poll an external system. */
  readonly requeueAfter?: Duration;
}

type StatusOf<K> = K extends Resource<Schema, infer Status> ? InputOf<Status> & { observedGeneration?: number } : never;
type Misspelt<K, R> = UnknownFields<Awaited<R>, Omit<Result<StatusOf<K>>, 'children'> & { children?: unknown }>;
type WithoutMisspelt<Fields> = [Fields] extends [never]
  ? unknown
  : { readonly 'reconcile returns unknown fields': Fields };

/** The second argument of `operator`. */
export interface OperatorDefinition<K extends Kind, External, Fake, R> extends Definition<External> {
  /** The kinds of the children. */
  readonly owns?: readonly Kind[];
  /** The kinds that `client` may read and write. */
  readonly writes?: readonly Kind[];
  /** Whether `reconcile` may delete the object. */
  readonly deletes?: boolean;
  /** Restricts the operator and its permissions to these namespaces. */
  readonly namespaces?: readonly string[];
  /**
   * Runs whenever the object, a child or something that it read has changed, and may run at any other time. Runs for
   * one object do not overlap, unless one ignores its `signal`. If it throws, it is retried with back-off.
   */
  reconcile(object: ObjectOf<K>, context: OperatorContext<External>): R;
  /**
   * Cleans up outside the cluster. A finalizer keeps a deleted object until this has succeeded without returning
   * `requeueAfter`. Any other result is an error. It may run more than once, and even if `reconcile` never ran.
   */
  finalize?(object: ObjectOf<K>, context: OperatorContext<External>): Awaitable<Pick<Result, 'requeueAfter'> | void>;
  /** Settings for `troupe extension test`. */
  readonly test?: OperatorTest<K, Fake>;
}

/** What `operator` returns, which must be the file's default export. */
export interface Operator extends OperatorDefinition<Kind, unknown, unknown, Awaitable<Result<object> | void>> {
  /** @internal */
  readonly type: 'operator';
  /** @internal */
  readonly kind: Kind;
}

/** Defines an operator for a `resource`, or for an existing kind, whose status it then cannot write. */
export function operator<
  K extends Kind,
  const R extends Awaitable<Result<StatusOf<K>> | void>,
  External = undefined,
  Fake extends External = External,
>(kind: K, definition: OperatorDefinition<K, External, Fake, R> & NoInfer<WithoutMisspelt<Misspelt<K, R>>>): Operator {
  return { ...definition, type: 'operator', kind } as unknown as Operator;
}
