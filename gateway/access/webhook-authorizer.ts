/** Authorizes requests by sending a SubjectAccessReview to a webhook, and caches the decisions. */
import type { Clock } from '../../runtime/process/clock.js';
import type { Logger } from '../../runtime/process/logger.js';
import { RateLimitedWarnings } from '../../runtime/process/rate-limited-warnings.js';
import { ResponseCache } from '../../runtime/webhooks/response-cache.js';
import type { PostReview } from '../../runtime/webhooks/post-json.js';
import { evaluateAccessExpression } from '../../schemas/access/access-expression.js';
import type { WebhookAuthorizerRules } from '../../schemas/access/authorizer-rules.js';
import { isJsonObject } from '../../schemas/patch/json-value.js';
import type { AccessAttributes, AccessDecision, AccessRules, Authorizer } from './authorizer.js';
import { selectorRequirements } from './selector-requirements.js';

const NO_OPINION: AccessDecision = Object.freeze({ allowed: false, reason: '' });
const REFUSED: AccessDecision = Object.freeze({ allowed: false, reason: '', isFinal: true });

export class WebhookAuthorizer implements Authorizer {
  readonly #responses: ResponseCache<AccessDecision>;
  readonly #warnings: RateLimitedWarnings;

  constructor(
    private readonly rules: WebhookAuthorizerRules,
    private readonly post: PostReview,
    clock: Clock,
    logger: Logger,
  ) {
    this.#responses = new ResponseCache(clock);
    this.#warnings = new RateLimitedWarnings(clock, logger);
  }

  async authorize(attributes: AccessAttributes): Promise<AccessDecision> {
    const spec = specOf(attributes);
    try {
      return this.#matchesConditions(spec) ? await this.#review(spec) : NO_OPINION;
    } catch (error) {
      const { message } = error as Error;
      this.#warnings.warn({ authorizer: this.rules.name, error: message }, 'failed to query the authorization webhook');
      return { ...(this.rules.deniesOnError ? REFUSED : NO_OPINION), error: message };
    }
  }

  rulesFor(): AccessRules {
    const evaluationError = 'webhook authorizer does not support user rule resolution';
    return { resourceRules: [], nonResourceRules: [], incomplete: true, evaluationError };
  }

  /** Evaluates the match conditions. A false one skips the webhook even if others fail; otherwise a failure throws. */
  #matchesConditions(spec: ReturnType<typeof specOf>): boolean {
    const errors: Error[] = [];
    const about = { uid: '', extra: {}, ...spec };
    for (const condition of this.rules.conditions) {
      try {
        if (evaluateAccessExpression(condition, about) !== true) return false;
      } catch (error) {
        errors.push(error as Error);
      }
    }
    if (errors[0]) throw errors[0];
    return true;
  }

  async #review(spec: object): Promise<AccessDecision> {
    const key = JSON.stringify(spec);
    const known = this.#responses.get(key);
    if (known) return known;
    const { reviewVersion, timeoutMs, allowedMs, deniedMs } = this.rules;
    const apiVersion = `authorization.k8s.io/${reviewVersion}`;
    const response = await this.post(
      { kind: 'SubjectAccessReview', apiVersion, spec: sentSpec(spec, reviewVersion) },
      timeoutMs,
    );
    const decision = decisionIn(response);
    this.#responses.set(key, decision, decision.allowed ? allowedMs : deniedMs);
    return decision;
  }
}

function specOf({ user, path, verb, ...attributes }: AccessAttributes) {
  const { name, uid, groups, extra } = user;
  const { namespace = '', group, version, resource, subresource = '', name: object = '' } = attributes;
  const selectors = selectorRequirements(attributes);
  return {
    ...(path === undefined
      ? { resourceAttributes: { namespace, verb, group, version, resource, subresource, name: object, ...selectors } }
      : { nonResourceAttributes: { path, verb } }),
    user: name,
    groups,
    ...(uid ? { uid } : {}),
    ...(extra ? { extra } : {}),
  };
}

/** v1beta1 calls the `groups` field `group`. */
function sentSpec(spec: object, version: WebhookAuthorizerRules['reviewVersion']): object {
  if (version === 'v1') return spec;
  const { groups, ...rest } = spec as ReturnType<typeof specOf>;
  return { ...rest, group: groups };
}

function decisionIn(review: unknown): AccessDecision {
  const status = isJsonObject(review) ? review['status'] : undefined;
  if (!isJsonObject(status)) throw new Error('the webhook response has no status');
  const { allowed, denied, reason: problem } = status;
  const reason = typeof problem === 'string' ? problem : '';
  if (denied === true) return { allowed: false, reason, isFinal: true };
  return { allowed: allowed === true, reason };
}
