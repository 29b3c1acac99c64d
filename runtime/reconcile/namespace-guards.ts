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
  /** Removes the guard. Call only when no write that was admitted before `close` can still be in flight. */
  abstract open(type: string, namespaceUid: string): Promise<void>;
}
