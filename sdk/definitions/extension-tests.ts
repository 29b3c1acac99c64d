/** The settings of `troupe extension test` in an extension's definition. */
import type { Awaitable } from './context.js';
import type { Kind, Manifest, ObjectOf } from './kind.js';

/** The simulated cluster, after it has settled. */
export interface SettledCluster<Fake> {
  /** Returns the objects of a kind in all namespaces, sorted by namespace and name. */
  readonly list: <K extends Kind>(kind: K) => ObjectOf<K>[];
  /** The result of `test.fake`. */
  readonly fake: Fake;
}

/** The test settings of every extension. */
export interface ExtensionTest<Fake, Cluster = SettledCluster<Fake>> {
  /** Objects that exist from the start. The default namespace is `default`. */
  readonly objects?: readonly Manifest[];
  /** Replaces `external`. There is one for each seed, and it survives crashes. Its async methods are given faults. */
  readonly fake?: () => Fake;
  /** Runs whenever the cluster has settled. Throw to fail the test. */
  check?(cluster: Cluster): Awaitable<void>;
  /** Findings that are intended behavior, and do not fail the test. */
  readonly allow?: readonly (
    | 'duplicate'
    | 'orphan'
    | 'stuck-finalizer'
    | 'stale-delete'
    | 'missed-change'
    | 'error'
    | 'nondeterminism'
  )[];
}

export interface OperatorTest<K extends Kind, Fake> extends ExtensionTest<Fake> {
  /** The objects to create, such as `{ spec: { size: 2 } }`. By default they are generated from the schema. */
  readonly samples?: readonly Parameters<K['of']>[1][];
}

export interface AdmissionTest<_K extends Kind, Fake> extends ExtensionTest<Fake> {
  /** Objects that the rule must admit. */
  readonly accepts?: readonly Manifest[];
  /** Objects that the rule must reject. */
  readonly rejects?: readonly Manifest[];
}

export interface ScoringTest<Fake>
  extends ExtensionTest<Fake, SettledCluster<Fake> & { readonly scores: Readonly<Record<string, number>> }> {
  /** The labels of the nodes to create, which are named `node-1`, `node-2` and so on. */
  readonly nodes?: readonly Readonly<Record<string, string>>[];
}
