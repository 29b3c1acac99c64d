/** Error reporting for streams to pods. */
import { InternalError, type Status, StatusError } from '../../schemas/errors.js';

/** Converts an error to the Status that is sent to the client. */
export function statusOf(error: unknown): Status {
  return (error instanceof StatusError ? error : new InternalError((error as Error).message)).toStatus();
}
