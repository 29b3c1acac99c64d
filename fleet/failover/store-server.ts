/** The port to this machine's Redis, as its keeper sees and leads it. */
import type { Mark } from './view.js';

export interface StoreServerSight {
  readonly role: 'master' | 'follower';
  /** Whom it copies from, by the machine's name; undefined: nobody. */
  readonly follows?: string | undefined;
  /** The name of its writes, if it is a master. */
  readonly stream: string;
  /** Names of the machines that copy from it and are up to date. */
  readonly followers: readonly string[];
  /** It refuses writes while nobody copies from it. */
  readonly isGuarded: boolean;
  /** Its file holds all of its data. After a full copy that takes a while. */
  readonly isOnDisk: boolean;
  /** The mark in its data. */
  readonly mark?: Mark | undefined;
  /** How far it has followed the master of its mark; absent where it was restarted since. */
  readonly offset?: number | undefined;
}

export interface StoreServer {
  /** One moment of it. Throws ServerGoneError if nothing listens there, another error if it doesn't answer in time. */
  look(): Promise<StoreServerSight>;
  detach(): Promise<void>;
  follow(master: string): Promise<void>;
  promote(): Promise<void>;
  mark(mark: Mark): Promise<void>;
  guard(isOn: boolean): Promise<void>;
}

/** Its process has ended. */
export class ServerGoneError extends Error {
  override readonly name = 'ServerGoneError';
}
