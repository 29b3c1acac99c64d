/**
 * A CEL evaluation error. It does not extend Error: `error || true` is true, so one expression may throw and catch
 * thousands of them, and capturing stack traces would dominate the cost.
 */
export class Failure {
  constructor(readonly message: string) {}
}

/** Thrown when the cost budget is exhausted. Unlike a Failure, no operator absorbs it. */
export class OverBudget {
  readonly message = 'operation cancelled: actual cost limit exceeded';
}

export function noSuchOverload(): never {
  throw new Failure('no such overload');
}
