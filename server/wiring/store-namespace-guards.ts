import { NamespaceGuards } from '../../runtime/reconcile/namespace-guards.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';

/** Sets a guard for a namespace's UID in a type's store, after which creates in that namespace are rejected. */
export class StoreNamespaceGuards extends NamespaceGuards {
  constructor(private readonly store: SnapshotStore) {
    super();
  }

  close(type: string, namespaceUid: string): Promise<void> {
    return this.store.setGuards(type, new Map([[`closed/${namespaceUid}`, '1']]));
  }

  open(type: string, namespaceUid: string): Promise<void> {
    return this.store.setGuards(type, new Map([[`closed/${namespaceUid}`, null]]));
  }
}
