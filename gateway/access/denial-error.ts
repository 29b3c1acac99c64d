/** Builds the Forbidden error for a denied request. */
import { ForbiddenError } from '../../schemas/errors.js';
import { quoted } from '../../schemas/go/quote.js';
import type { AccessAttributes, AccessDecision } from './authorizer.js';

export function denialError({ reason }: AccessDecision, attributes: AccessAttributes): ForbiddenError {
  const { group, resource, name = '' } = attributes;
  return new ForbiddenError({ group, resource, name }, forbiddenMessage(attributes, reason));
}

/** The message contains text from the request, and a browser may display it. */
const ESCAPED: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;' };

function forbiddenMessage({ user, verb, ...attributes }: AccessAttributes, reason: string): string {
  const { group, resource, subresource, namespace, path } = attributes;
  const whole = subresource ? `${resource}/${subresource}` : resource;
  const where = namespace ? `in the namespace ${quoted(namespace)}` : 'at the cluster scope';
  const what =
    path !== undefined ? `path ${quoted(path)}` : `resource ${quoted(whole)} in API group ${quoted(group)} ${where}`;
  const problem = `User ${quoted(user.name)} cannot ${verb} ${what}`.replaceAll(/[&<>]/g, (sign) => ESCAPED[sign]!);
  return reason ? `${problem}: ${reason}` : problem;
}
