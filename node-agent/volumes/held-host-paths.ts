/** The host paths whose data a restore has not brought back. Their pods must not start on an empty directory. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { normalizePath, overlaps } from '../../schemas/backups/host-paths.js';

export interface HeldHostPath {
  /** The hold applies only to this namespace's pods. */
  readonly namespace: string;
  readonly path: string;
  /** The cause and the fix, for the pod's Event. */
  readonly message: string;
  /** It does not hold the pods that mount a path above or below it. */
  readonly isReadOnly?: boolean;
  /** It ends when someone has created the path. */
  readonly endsWhenPresent?: boolean;
}

export const HOLDS_FILE = 'held-host-paths.json';

/** `troupe restore` writes it before the agent starts. `directory` is the data directory of the agent or of `troupe up`. */
export const holdsFile = (directory: string): string => join(directory, HOLDS_FILE);

export const readHolds = <H extends HeldHostPath>(directory: string): H[] =>
  existsSync(holdsFile(directory)) ? JSON.parse(readFileSync(holdsFile(directory), 'utf8')) : [];

export const isInForce = (hold: HeldHostPath): boolean => !(hold.endsWhenPresent && existsSync(hold.path));

/** A pod's namespace, and a host path that it mounts. */
export type HostMount = readonly [namespace: string, path: string];

/** Returns the message of the hold that keeps the pod down, or null. */
export function findHold(directory: string, [namespace, hostPath]: HostMount): string | null {
  const path = normalizePath(hostPath);
  const applies = (hold: HeldHostPath) => (hold.isReadOnly ? hold.path === path : overlaps(hold.path, path));
  const holds = readHolds(directory);
  return holds.find((one) => one.namespace === namespace && applies(one) && isInForce(one))?.message ?? null;
}
