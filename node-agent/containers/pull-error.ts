import { RuntimeError } from './container-runtime.js';

/** Classifies a pull error. Registries deliberately blur the difference between a missing and a private repository. */
export function pullErrorOf(message: string): RuntimeError {
  if (/repository does not exist|not found|manifest unknown|name unknown|no such image/i.test(message)) {
    return new RuntimeError('image-not-found', message);
  }
  if (/unauthorized|authentication required|no basic auth|denied|forbidden|incorrect username/i.test(message)) {
    return new RuntimeError('unauthorized', message);
  }
  return new RuntimeError('pull-failed', message);
}
