/** A user error. The one-line message states the problem and how to fix it. */
export class ChaosError extends Error {
  override readonly name = 'ChaosError';
}
