/** What backups add to the link between `troupe up` and the node's container. Both are always of the same build. */
import type { RepositoryAccess } from '../../../schemas/messages/backup-jobs.js';

/** The container calls `troupe up`. */
export const CALLS = {
  pollJob: 'backups-poll',
  cancelJob: 'backups-cancel',
  checkDirectory: 'backups-check-directory',
  removeUnusedKeys: 'backups-remove-unused-keys',
  getRestic: 'backups-restic',
  getCertificates: 'backups-certificates',
} as const;

/** The container opens this stream for each connection of its restic. The argument is a TargetAddress. */
export const TARGET_STREAM = 'backups-target';

export type TargetAddress = Omit<RepositoryAccess, 'password'>;

export function addressOf({ target, repository, credentials }: RepositoryAccess): TargetAddress {
  return { target, repository, credentials };
}

export interface ResticRequest {
  /** The container has a restic already that is too old for restores. */
  readonly mustRestore: boolean;
}

export interface ResticSource {
  /** The user's own restic. Absent if it cannot run on Linux, or does not meet the request. */
  readonly executable?: Uint8Array | undefined;
  /** The user's TROUPE_RESTIC_MIRROR. */
  readonly mirror?: string | undefined;
}

const LOOPBACK_S3 = /^s3:(https?:\/\/)?(localhost|127(?:\.\d{1,3}){3}|\[::1\])(?::(\d+))?(\/.*)$/;

/** For an S3 server on the user's loopback address, which the container cannot reach by itself. */
export function parseLoopbackTarget(
  target: string,
): { host: string; port: number; withPort: (port: number) => string } | undefined {
  const [, scheme = 'https://', host, port, path] = LOOPBACK_S3.exec(target) ?? [];
  if (host === undefined) return undefined;
  return {
    host: host.replace(/^\[|\]$/g, ''),
    port: Number(port ?? (scheme === 'http://' ? 80 : 443)),
    withPort: (other) => `s3:${scheme}${host}:${other}${path}`,
  };
}
