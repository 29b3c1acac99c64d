/** Evaluates a webhook's match conditions for a write. */
import { ForbiddenError } from '../../schemas/errors.js';
import {
  areConditionsMet,
  compileConditions,
  isConditionFailure,
  type MatchConditions,
} from '../matching/match-conditions.js';
import type { AdmissionRequest } from '../../runtime/writes/admission-plugin.js';
import { type CelVariableDependencies, buildCelVariables } from '../matching/cel-variables.js';
import { evaluateWithAuthorizer } from '../matching/cel-authorizer.js';
import type { AdmissionWebhook, Invocation } from './admission-webhook.js';
import { nameAndNamespaceOf } from '../matching/write-names.js';

/** Keyed by the webhook object, which is replaced whenever its configuration changes. */
const compiled = new WeakMap<AdmissionWebhook, MatchConditions>();

function conditionsOf(webhook: AdmissionWebhook): MatchConditions {
  const known = compiled.get(webhook) ?? compileConditions(webhook.matchConditions);
  compiled.set(webhook, known);
  return known;
}

/** Throws ForbiddenError if a condition fails to evaluate, unless the failure policy is Ignore. */
export async function matchesWebhookConditions(
  { webhook, version }: Invocation,
  request: AdmissionRequest,
  deps: CelVariableDependencies,
): Promise<boolean> {
  const facts = await buildCelVariables(request, version, deps);
  try {
    return await evaluateWithAuthorizer(() => areConditionsMet(conditionsOf(webhook), facts));
  } catch (error) {
    if (!isConditionFailure(error)) throw error;
    if (webhook.failurePolicy === 'Ignore') return false;
    const { group, plural: resource } = request.definition;
    throw new ForbiddenError({ group, resource, name: nameAndNamespaceOf(request).name ?? '' }, error.message);
  }
}
