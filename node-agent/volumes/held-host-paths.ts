/** The host paths whose data a restore has not brought back. Their pods must not start on an empty directory. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { normalizePath, overlaps } from '../../schemas/backups/host-paths.js';
import { VolumeError } from './pod-volumes.js';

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

/** `troupe restore` writes it before the agent starts. `directory` is the agent's data directory. */
export const holdsFile = (directory: string): string => join(directory, 'held-host-paths.json');

export const readHolds = <H extends HeldHostPath>(directory: string): H[] =>
  existsSync(holdsFile(directory)) ? JSON.parse(readFileSync(holdsFile(directory), 'utf8')) : [];

export const isInForce = (hold: HeldHostPath): boolean => !(hold.endsWhenPresent && existsSync(hold.path));

/** Throws VolumeError. */
export function assertNotHeld(directory: string, namespace: string | undefined, hostPath: string): void {
  const path = normalizePath(hostPath);
  const applies = (hold: HeldHostPath) => (hold.isReadOnly ? hold.path === path : overlaps(hold.path, path));
  const hold = readHolds(directory).find((one) => one.namespace === namespace && applies(one) && isInForce(one));
  if (hold) throw new VolumeError(hold.message);
}
