/**
 * A failure of a whole manifests directory has no ManifestFile, whose CRD may even be the cause. So its node reports it
 * in a Secret of `kube-system`, for `troupe problems`.
 */

/** The name of the node follows. */
export const FAILURE_SECRET_PREFIX = 'troupe-manifests-failure.';
export const FAILURE_RENEWAL_MS = 60_000;
/** The report of a node that has stopped, or has been removed, expires. */
export const FAILURE_LIFETIME_MS = 5 * FAILURE_RENEWAL_MS;

/** The Secret's data. */
export interface DirectoryFailure {
  readonly message: string;
  /** The time of the last renewal, in RFC 3339. */
  readonly time: string;
}
