import { Failure } from './failure.js';
import { Duration, Timestamp, type Value } from './value.js';

/**
 * Throws the error for an unsupported operator. For strings, timestamps and durations, the message omits the operator.
 */
export function noOperator(name: string, value: Value): never {
  const isBrief = typeof value === 'string' || value instanceof Timestamp || value instanceof Duration;
  throw new Failure(isBrief ? 'no such overload' : `no such overload: ${name}`);
}
