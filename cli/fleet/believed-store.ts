/** Estimates which writes a node's copy of the store may lack when the other copies are gone. Pure. */
import type { FleetView, Mark } from '../../schemas/fleet/view.js';

export interface OwnCopy {
  readonly machine: string;
  /** The last view known to this node's etcd member. Undefined if the cluster had no failover managers. */
  readonly view: FleetView | undefined;
  readonly mark: Mark | undefined;
  /** Modification time of the store's file. */
  readonly lastWrite: Date;
}

/** Returns a sentence that helps the operator decide whether to recover from this copy. */
export function whatIsMissing({ machine, view, mark, lastWrite }: OwnCopy): string {
  const until = `its last write is of ${lastWrite.toISOString()}`;
  if (!view)
    return `The copy of ${machine} followed the first machine, and ${until}: what that machine acknowledged in its last moments may be missing`;
  const { store } = view;
  const [term, basis] = store.kind === 'reign' ? [view.number, store.basis] : [store.last, store.basis];
  const last = store.kind === 'reign' ? store.owner : store.deposed;
  const isNewest = mark !== undefined && (mark.term === term || mark.term === basis);
  if (isNewest && last === machine)
    return `${machine} had the master, and ${until}: everything that was acknowledged is there`;
  if (isNewest)
    return `The copy of ${machine} followed the last master, ${last}, and ${until}: what the others acknowledged after that is lost`;
  return `The copy of ${machine} is OLD: it was away when others became the master, and ${until}. Everything after that is lost; a newer copy may be on ${last}`;
}
