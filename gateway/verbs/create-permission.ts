/** An extra authorization check for requests that turn out to need `create` in addition to their own verb. */
import type { ForbiddenError } from '../../schemas/errors.js';
import { resourceAttributes } from '../access/request-attributes.js';
import { denialError } from '../access/denial-error.js';
import type { ResourceCall } from '../resource-call.js';

/** Returns the error to throw if the user may not create the object in the path, otherwise undefined. */
export async function checkCreatePermission(
  call: Pick<ResourceCall, 'deps' | 'request' | 'path' | 'query' | 'user'>,
): Promise<ForbiddenError | undefined> {
  const { deps, request, path, query, user } = call;
  const attributes = { ...resourceAttributes(user, request.method, path, query), verb: 'create' };
  const decision = await deps.authorizer.authorize(attributes);
  return decision.allowed ? undefined : denialError(decision, attributes);
}
