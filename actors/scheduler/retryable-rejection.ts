/** Classifies failed requests for retrying. */
import { StatusError } from '../../schemas/errors.js';

/**
 * True if the request had no effect and may be retried. The retry needs a new ask ID, because hosts remember their
 * rejections. After any other error with an unknown outcome, the retry must reuse the ID.
 */
export const isRetryableRejection = (error: unknown): boolean =>
  error instanceof StatusError && (error.code === 503 || error.code === 429);
