import { RuntimeError } from './container-runtime.js';

/** A pull that reports no progress for this long has stalled. */
export const PULL_SILENCE_MS = 120_000;

export const stalledPullError = (image: string, silenceMs: number): RuntimeError =>
  new RuntimeError('timeout', `pull of ${image} made no progress for ${silenceMs / 1000} s`);

/** Classifies a pull error. Registries deliberately blur the difference between a missing and a private repository. */
export function pullErrorOf(message: string): RuntimeError {
  if (/repository does not exist|not found|manifest unknown|name unknown|no such image/i.test(message)) {
    return new RuntimeError('image-not-found', message);
  }
  if (
    /unauthorized|authentication (required|failed)|no basic auth|denied|forbidden|incorrect username/i.test(message)
  ) {
    return new RuntimeError('unauthorized', message);
  }
  return new RuntimeError('pull-failed', message);
}
