/** Estimates which writes a node's copy of the store may lack when the other copies are gone. Pure. */
import type { FleetView, TermMarker } from '../failover/view.js';

export interface LocalStoreCopy {
  readonly machine: string;
  /** The last view known to this node's etcd member. Undefined if the cluster had no failover managers. */
  readonly view: FleetView | undefined;
  readonly mark: TermMarker | undefined;
  /** Modification time of the store's file. */
  readonly lastWrite: Date;
}

/** Returns a sentence that helps the operator decide whether to recover from this copy. */
export function describeDataLoss({ machine, view, mark, lastWrite }: LocalStoreCopy): string {
  const until = `its last write was at ${lastWrite.toISOString()}`;
  if (!view)
    return `${machine} was a replica of the first node, and ${until}: the last writes acknowledged by that node may be missing`;
  const { store } = view;
  const [term, basis] = store.kind === 'reign' ? [view.number, store.basis] : [store.last, store.basis];
  const last = store.kind === 'reign' ? store.owner : store.deposed;
  const isNewest = mark !== undefined && (mark.term === term || mark.term === basis);
  if (isNewest && last === machine)
    return `${machine} was the Redis primary, and ${until}: no acknowledged write is missing`;
  if (isNewest) return `${machine} was a replica of the last primary, ${last}, and ${until}: later writes are lost`;
  return `The copy on ${machine} is OUTDATED: it missed a failover, and ${until}. Later writes are lost; ${last} may have a newer copy`;
}
