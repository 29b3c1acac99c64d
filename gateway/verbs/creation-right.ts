/** An extra authorization check for requests that turn out to need `create` in addition to their own verb. */
import type { ForbiddenError } from '../../schemas/errors.js';
import { resourceAccess } from '../access/asked-access.js';
import { refusal } from '../access/refusal.js';
import type { ResourceCall } from '../resource-call.js';

/** Returns the error to throw if the user may not create the object in the path, otherwise undefined. */
export async function whyNoCreation(call: ResourceCall): Promise<ForbiddenError | undefined> {
  const { parts, request, path, query, user } = call;
  const attributes = { ...resourceAccess(user, request.method, path, query), verb: 'create' };
  const decision = await parts.authorizer.authorize(attributes);
  return decision.allowed ? undefined : refusal(decision, attributes);
}
