/** Throws if an invariant is broken. Replaces `node:assert`, which takes longer to load than ten of our modules. */
export function assert(condition: unknown, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}

class AssertionError extends Error {
  override readonly name = 'AssertionError';
}
