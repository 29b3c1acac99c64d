/** Evaluates a webhook's match conditions for a write. */
import { ForbiddenError } from '../../schemas/errors.js';
import { areMet, compiledConditions, isConditionFailure, type MatchConditions } from '../matching/match-conditions.js';
import type { AdmissionRequest } from '../../runtime/writes/plug-in.js';
import { type FactParts, factsOf } from '../matching/facts.js';
import { answeredBy } from '../matching/asked-rights.js';
import type { AdmissionWebhook, Invocation } from './admission-webhook.js';
import { placeOf } from '../matching/write-names.js';

/** Keyed by the webhook object, which is replaced whenever its configuration changes. */
const compiled = new WeakMap<AdmissionWebhook, MatchConditions>();

function conditionsOf(webhook: AdmissionWebhook): MatchConditions {
  const known = compiled.get(webhook) ?? compiledConditions(webhook.matchConditions);
  compiled.set(webhook, known);
  return known;
}

/** Throws ForbiddenError if a condition fails to evaluate, unless the failure policy is Ignore. */
export async function wants(
  { webhook, version }: Invocation,
  request: AdmissionRequest,
  parts: FactParts,
): Promise<boolean> {
  const facts = await factsOf(request, version, parts);
  try {
    return await answeredBy(() => areMet(conditionsOf(webhook), facts));
  } catch (error) {
    if (!isConditionFailure(error)) throw error;
    if (webhook.failurePolicy === 'Ignore') return false;
    const { group, plural: resource } = request.definition;
    throw new ForbiddenError({ group, resource, name: placeOf(request).name ?? '' }, error.message);
  }
}
