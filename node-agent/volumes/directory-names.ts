/** The names of the entries in the directory that holds persistent volumes. Pure. */
import type { VolumeDirectory } from '../../schemas/messages/node-link.js';
import { VolumeError } from './pod-volumes.js';

/** The prefix of a directory in the trash. */
export const DELETED = '.deleted-';
/** The prefix of a backup's temporary copy of volumes. */
export const STAGING = '.staging-';
/** The prefix of the file that describes a directory in the trash. */
export const RECORD = '.record-';
/** The prefix of a directory that is being erased. */
export const GONE = '.gone-';
/** The prefix of the file that keeps pods from mounting a volume. It contains the UID of a VolumeTransfer. */
export const HOLD = '.hold-';

export const describeHold = (file: string): string =>
  `the volume is held for a restore or a move; if \`kubectl get volumetransfers -A\` shows none in progress, delete ${file} on its node`;

/** File systems with encrypted names limit them to 143 characters. */
const OWNER_CHARACTERS_MAX = 90;

export function nameOf({ namespace, claim, volume }: VolumeDirectory): string {
  for (const name of [namespace, claim, volume]) {
    if (!/^[a-z0-9][a-z0-9.-]*$/.test(name))
      throw new VolumeError(`${JSON.stringify(name)} is not a valid name for a volume directory`);
  }
  return `${`${namespace}_${claim}`.slice(0, OWNER_CHARACTERS_MAX)}_${volume}`;
}

/** The inverse of `nameOf`, except that a long claim name stays truncated. */
export function parseName(name: string): VolumeDirectory | undefined {
  const [, namespace, claim, volume] =
    /^([a-z0-9][a-z0-9.-]*)_([a-z0-9][a-z0-9.-]*)_([a-z0-9][a-z0-9.-]*)$/.exec(name) ?? [];
  return namespace && claim && volume ? { namespace, claim, volume } : undefined;
}

/** Returns the rest of each name that has the prefix. */
export const withPrefix = (names: readonly string[], prefix: string): string[] =>
  names.filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length));
