/** What became of an ask that failed. */
import { StatusError } from '../../schemas/errors.js';

/** Nothing was done, and may be now: under a new ask id, since hosts remember what they refused. After anything else that is unknown, the id must stay. */
export const isRetryableRejection = (error: unknown): boolean =>
  error instanceof StatusError && (error.code === 503 || error.code === 429);
