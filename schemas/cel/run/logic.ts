import { Failure, noSuchOverload } from '../values/failure.js';
import type { Value } from '../values/value.js';
import type { Frame, Run } from './frame.js';

const NOT_BOOLEAN = new Failure('no such overload');

/**
 * Evaluates a term of `&&` or `||`. A Failure is returned, because it only counts if no other term is decisive.
 * Anything else that is thrown propagates.
 */
export function attempt(run: Run, frame: Frame): boolean | Failure {
  try {
    const value = run(frame);
    return typeof value === 'boolean' ? value : NOT_BOOLEAN;
  } catch (failure) {
    if (!(failure instanceof Failure)) throw failure;
    frame.charge(1); // Throwing takes as long as ten field reads.
    return failure;
  }
}

/**
 * Compiles `&&` (`decisive` is false) or `||` (`decisive` is true). The first decisive term determines the result, even
 * if earlier terms failed.
 */
export function compileLogic(terms: readonly Run[], decisive: boolean): Run {
  return (frame) => {
    let failure: Failure | undefined;
    for (const term of terms) {
      const value = attempt(term, frame);
      if (value === decisive) return decisive;
      if (value instanceof Failure) failure ??= value;
    }
    if (failure) throw failure;
    return !decisive;
  };
}

export function compileChoice(condition: Run, yes: Run, no: Run): Run {
  return (frame): Value => {
    const value = condition(frame);
    if (typeof value !== 'boolean') return noSuchOverload();
    return value ? yes(frame) : no(frame);
  };
}
