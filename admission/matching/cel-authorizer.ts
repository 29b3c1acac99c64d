/**
 * The `authorizer` variable of CEL expressions. Evaluation is synchronous, so if a decision is asynchronous, the
 * evaluation is aborted and restarted once the decision is known.
 */
import { type AccessAnswer, type AccessQuestion, Authorizer } from '../../schemas/cel/values/authorizer.js';
import type { AdmissionRequest, WriteOptions } from '../../runtime/writes/admission-plugin.js';
import { nameAndNamespaceOf } from './write-names.js';
import type { AdmissionAuthorizer } from '../permissions/process-authorizer.js';

/** Aborts an evaluation that needs a pending decision. */
class Unanswered {
  constructor(readonly pending: Promise<unknown>) {}
}

/** Caches the decisions for one write. Keyed by its options, which are the same object in all stages and attempts. */
const answers = new WeakMap<WriteOptions, Map<string, AccessAnswer>>();

const errorAnswer = (error: unknown): AccessAnswer => ({ allowed: false, reason: '', error: (error as Error).message });

export function authorizerFor(request: AdmissionRequest, authorizer: AdmissionAuthorizer): Authorizer {
  const { originator, options, definition, subresource } = request;
  const known = answers.get(options) ?? new Map<string, AccessAnswer>();
  answers.set(options, known);
  const { username: name, uid, groups, extra } = originator;
  const user = { name, uid, groups, extra };
  const ask = (question: AccessQuestion): AccessAnswer => {
    const key = JSON.stringify(question);
    const before = known.get(key);
    if (before) return before;
    const answer = authorize(authorizer, question);
    if (answer instanceof Promise) throw new Unanswered(answer.then((resolved) => known.set(key, resolved)));
    known.set(key, answer);
    return answer;
  };
  const { group, plural: resource } = definition;
  return new Authorizer(user, ask, { group, resource, subresource, ...nameAndNamespaceOf(request) });
}

function authorize(authorizer: AdmissionAuthorizer, question: AccessQuestion): AccessAnswer | Promise<AccessAnswer> {
  try {
    const answer = authorizer.authorize(question);
    return answer instanceof Promise ? answer.catch(errorAnswer) : answer;
  } catch (error) {
    return errorAnswer(error);
  }
}

/**
 * Repeats `evaluate` until all its authorization checks are decided, so it must have no side effects. The CEL cost of a
 * check bounds the number of repetitions.
 */
export async function evaluateWithAuthorizer<T>(evaluate: () => T): Promise<T> {
  for (;;) {
    try {
      return evaluate();
    } catch (error) {
      if (!(error instanceof Unanswered)) throw error;
      await error.pending;
    }
  }
}
