/** What each version of restic may do. Pure. */

/** Also list and prune, none of which writes a snapshot's files. An older one lacks the exit codes. */
export const mayBackUp = (version: string): boolean => isAtLeast(version, 17);

/** An older one follows a link that has the name of a directory, and so writes outside the target of a restore. */
export const mayRestore = (version: string): boolean => isAtLeast(version, 20);

export const NEEDED_FOR_RESTORES = 'restic 0.20 or later';

function isAtLeast(version: string, minor: number): boolean {
  return !version.startsWith('0.') || Number(version.split('.')[1]) >= minor;
}
