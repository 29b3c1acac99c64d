/**
 * The port through which the namespace controller blocks creations of a type before it lists that type for the last
 * time. It stores a guard `closed/<uid>` beside the type's objects.
 *
 * Reservations are revoked in the same way, with `reservation/<uid>` as the UID. A write that depends on the
 * reservation can then no longer be committed. So are the runs of Helm (schemas/helm/helm-attempt.ts).
 */
export abstract class NamespaceGuards {
  /** Once this resolves, no object of `type` can be created in the namespace with this UID. Idempotent. */
  abstract close(type: string, namespaceUid: string): Promise<void>;
  /**
   * Ages the closed guards of these types and of all stored ones by an hour, and removes those that are a day old, and
   * those of deleted nodes. Not idempotent: wait for SWEEP_INTERVAL_MS before each call, also after a failure.
   */
  abstract sweep(types: readonly string[], findOwners: () => Promise<GuardOwners>): Promise<void>;
}

export const SWEEP_INTERVAL_MS = 3_600_000;

/** The objects that exist, and so keep their guards. */
export interface GuardOwners {
  /** The UIDs of namespaces and CRDs. */
  readonly uids: ReadonlySet<string>;
  readonly nodes: ReadonlySet<string>;
}
