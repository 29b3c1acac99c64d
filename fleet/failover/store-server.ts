/** The port through which the failover manager observes and controls the local Redis. */
import type { DataPosition, TermMarker } from './view.js';

export interface StoreServerState {
  readonly role: 'master' | 'follower';
  /** The name of the node that it replicates from, if any. */
  readonly follows?: string | undefined;
  /** Its replication ID, if it is a primary. */
  readonly stream: string;
  /** The names of its up-to-date replicas. */
  readonly followers: readonly string[];
  /** It rejects writes while it has no replica. */
  readonly isGuarded: boolean;
  /** Its append-only file contains all of its data. This takes a while after a full resync. */
  readonly isOnDisk: boolean;
  /** The mark stored in its data. */
  readonly mark?: TermMarker | undefined;
  /** Its replication offset in the stream that its mark names. Absent if it has restarted since. */
  readonly offset?: number | undefined;
  /** Present while it is detached, when its data cannot change. */
  readonly position?: DataPosition | undefined;
}

export interface StoreServer {
  /** Returns its current state. Throws ServerGoneError if nothing is listening, and another error on timeout. */
  observe(): Promise<StoreServerState>;
  detach(): Promise<void>;
  follow(master: string): Promise<void>;
  promote(): Promise<void>;
  mark(mark: TermMarker): Promise<void>;
  guard(isOn: boolean): Promise<void>;
}

/** The Redis process is not running. */
export class ServerGoneError extends Error {
  override readonly name = 'ServerGoneError';
}

export const isDetached = ({ role, follows }: StoreServerState): boolean =>
  role === 'follower' && follows === undefined;
