/** Ends a backup or a transfer, unlike other errors, which are retried. The message has the cause and the fix. */
export class BackupError extends Error {
  override readonly name = 'BackupError';
}

/** The cluster may not write to the target. That fails a run, but is no failure of the backups. */
export class SuspendedError extends BackupError {}

/** A later run of the whole cluster takes over the claims for which this one still waits. */
export class GaveWayError extends BackupError {}

/** Returns the message of a BackupError, and throws any other error again. */
export function causeOf(error: unknown): string {
  if (error instanceof BackupError) return error.message;
  throw error;
}
