/** Consults authorizers in order until one allows or explicitly denies. `system:masters` is always allowed. */
import type { AccessAttributes, AccessDecision, AccessRules, Authorizer } from './authorizer.js';
import type { User } from './user.js';

const MASTER: AccessDecision = Object.freeze({ allowed: true, reason: '' });

export class AuthorizerChain implements Authorizer {
  constructor(private readonly links: readonly Authorizer[]) {}

  authorize(attributes: AccessAttributes): AccessDecision | Promise<AccessDecision> {
    return attributes.user.groups.includes('system:masters') ? MASTER : this.#authorizeFrom(0, attributes, []);
  }

  async rulesFor(user: User, namespace: string): Promise<AccessRules> {
    const all = await Promise.all(this.links.map(async (link) => link.rulesFor(user, namespace)));
    const errors = all.flatMap(({ evaluationError = [] }) => evaluationError);
    return {
      resourceRules: all.flatMap(({ resourceRules }) => resourceRules),
      nonResourceRules: all.flatMap(({ nonResourceRules }) => nonResourceRules),
      incomplete: all.some(({ incomplete }) => incomplete),
      ...(errors.length > 0 ? { evaluationError: errors.join(', ') } : {}),
    };
  }

  /** Stays synchronous until an authorizer returns a promise. */
  #authorizeFrom(
    first: number,
    attributes: AccessAttributes,
    before: readonly AccessDecision[],
  ): AccessDecision | Promise<AccessDecision> {
    const soFar = [...before];
    for (let i = first; i < this.links.length; i++) {
      const answer = this.links[i]!.authorize(attributes);
      if (answer instanceof Promise)
        return answer.then(
          (resolved) => this.#isLast(resolved) ?? this.#authorizeFrom(i + 1, attributes, [...soFar, resolved]),
        );
      const last = this.#isLast(answer);
      if (last) return last;
      soFar.push(answer);
    }
    return denial(soFar);
  }

  #isLast(decision: AccessDecision): AccessDecision | undefined {
    return decision.allowed || decision.isFinal ? decision : undefined;
  }
}

/** Combines the reasons and errors of all authorizers into one denial. */
function denial(answers: readonly AccessDecision[]): AccessDecision {
  const reason = answers.flatMap((answer) => answer.reason || []).join('\n');
  const errors = answers.flatMap(({ error }) => error ?? []);
  if (errors.length === 0) return { allowed: false, reason };
  return { allowed: false, reason, error: errors.length === 1 ? errors[0] : `[${errors.join(', ')}]` };
}
