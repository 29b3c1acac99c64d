/** The repositories below a target, and their passwords. Pure. Backups depend on this derivation: never change it. */
import { createHmac } from 'node:crypto';
import { RECOVERY_KEY } from '../../../schemas/backups/backup-policy.js';
import type { RepositoryAccess } from '../../../schemas/messages/backup-jobs.js';
import type { Secret } from '../../../schemas/meta/object.js';

export const CLUSTER_REPOSITORY = 'cluster';

/** Opens every repository below the target. */
export interface TargetAccess extends Pick<RepositoryAccess, 'target' | 'credentials'> {
  readonly recoveryKey: string;
}

export const accessTo = ({ target, credentials, recoveryKey }: TargetAccess, repository: string): RepositoryAccess => ({
  target,
  credentials,
  repository,
  password: createHmac('sha256', recoveryKey).update(repository).digest('hex'),
});

/** Throws if the Secret or its recovery key is missing. */
export function readTargetAccess(target: string, secret: Secret | undefined): TargetAccess {
  const entries = Object.entries(secret?.data ?? {});
  const { [RECOVERY_KEY]: recoveryKey, ...credentials } = Object.fromEntries(
    entries.map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]),
  );
  if (!recoveryKey)
    throw new Error('the cluster has no recovery key: run `troupe backup enable` with the recovery file again');
  return { target, credentials, recoveryKey };
}
