/** The settings of `troupe extension test` in an extension's definition. */
import type { Awaitable } from './context.js';
import type { Kind, Manifest, ObjectOf } from './kind.js';

/** The simulated cluster, after it has settled. */
export interface TestCluster<Fake> {
  readonly list: <K extends Kind>(kind: K) => ObjectOf<K>[];
  /** The result of `test.fake`. */
  readonly fake: Fake;
}

/** The test settings of every extension. */
export interface ExtensionTest<Fake, Cluster = TestCluster<Fake>> {
  /** Objects that exist from the start. */
  readonly objects?: readonly Manifest[];
  /** Replaces `external`. There is one for each seed, and it survives crashes. */
  readonly fake?: () => Fake;
  /** Runs whenever the cluster has settled. Throw to fail the test. */
  check?(cluster: Cluster): Awaitable<void>;
}

export interface OperatorTest<K extends Kind, Fake> extends ExtensionTest<Fake> {
  /** The objects to create. By default they are generated from the schema. */
  readonly samples?: readonly Parameters<K['of']>[1][];
}

export interface AdmissionTest<_K extends Kind, Fake> extends ExtensionTest<Fake> {
  /** Objects that the rule must admit. */
  readonly accepts?: readonly Manifest[];
  /** Objects that the rule must reject. */
  readonly rejects?: readonly Manifest[];
}

export interface ScoringTest<Fake>
  extends ExtensionTest<Fake, TestCluster<Fake> & { readonly scores: Readonly<Record<string, number>> }> {
  /** The labels of the nodes to create. */
  readonly nodes?: readonly Readonly<Record<string, string>>[];
}
