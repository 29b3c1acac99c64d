/** Admission rules, which the API server calls as webhooks before it stores an object. */
import type { IObjectMeta } from '../../schemas/api/meta-v1.js';
import type { Awaitable, Context, Definition, Selector } from './context.js';
import type { AdmissionTest } from './extension-tests.js';
import type { Kind, ObjectOf } from './kind.js';

/** The first argument of `mutate` and `validate`. */
export interface AdmissionRequest<K extends Kind> {
  /** A patch and an apply count as UPDATE, or as CREATE if they create the object. */
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE';
  /** The object to be written or deleted. A new object may have no name yet. It is frozen in `validate`. */
  readonly object: K['body'] & { apiVersion: string; kind: string; metadata: IObjectMeta };
  /** The stored object, unless the operation is CREATE. */
  readonly oldObject: ObjectOf<K> | undefined;
  /** The user that sent the request. */
  readonly user: { readonly name: string; readonly groups: readonly string[] };
  /** Whether the write will be discarded, as with `kubectl --dry-run=server`. */
  readonly dryRun: boolean;
}

/** The second argument of `mutate` and `validate`. */
export interface AdmissionContext<External = unknown> extends Context<External> {
  /** Sends a warning to the client. kubectl prints it. */
  readonly warn: (message: string) => void;
}

/** The second argument of `admission`. */
export interface AdmissionDefinition<K extends Kind, External, Fake> extends Definition<External> {
  /** What happens to a write while the rule is unavailable or throws: `Fail` rejects it, and `Ignore` admits it. */
  readonly failurePolicy: 'Fail' | 'Ignore';
  /** The default is CREATE and UPDATE. Removing a finalizer from a deleted object is always admitted. */
  readonly operations?: readonly ('CREATE' | 'UPDATE' | 'DELETE')[];
  /**
   * Restricts the rule to these namespaces. It never applies in `kube-system`, `kube-node-lease` or
   * `troupe-extensions`.
   */
  readonly namespaces?: readonly string[];
  /** Restricts the rule to objects with these labels. */
  readonly selector?: Selector;
  /**
   * Modifies `request.object` in place, and returns nothing. It may run more than once for a write, and must have no
   * side effects.
   */
  mutate?(request: AdmissionRequest<K>, context: AdmissionContext<External>): Awaitable<void>;
  /**
   * Returns the reason to reject the write, or undefined to admit it. It runs after all mutations, and must have no
   * side effects.
   */
  validate?(request: AdmissionRequest<K>, context: AdmissionContext<External>): Awaitable<string | undefined>;
  /** Settings for `troupe extension test`. */
  readonly test?: AdmissionTest<K, Fake>;
}

/** What `admission` returns, which must be the file's default export. */
export interface Admission extends AdmissionDefinition<Kind, unknown, unknown> {
  /** @internal */
  readonly type: 'admission';
  /** @internal */
  readonly kind: Kind;
}

/** Defines an admission rule for a kind. It needs `mutate`, `validate` or both. */
export function admission<K extends Kind, External = undefined, Fake extends External = External>(
  kind: K,
  definition: AdmissionDefinition<K, External, Fake>,
): Admission {
  return { ...definition, type: 'admission', kind } as unknown as Admission;
}
