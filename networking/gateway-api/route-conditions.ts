/** Computes a route's conditions for one of its parents. */
import type { ConditionCause, GatewayCondition } from '../../schemas/messages/gateway-objects.js';
import type { CompiledRoute } from './route-rules.js';

/** Keeps a message far below the 32 KiB that the API accepts. */
const CAUSES_MAX = 8;

const list = (causes: readonly string[]): string => causes.slice(0, CAUSES_MAX).join('; ');

/** A condition that is true unless there is a cause. `note` is its message while it is true. */
export const conditionUnless = (type: string, cause: ConditionCause | undefined, note = ''): GatewayCondition => ({
  type,
  status: cause ? 'False' : 'True',
  reason: cause?.reason ?? type,
  message: cause?.message ?? note,
});

/** The message for settings that are accepted but have no effect; empty if there are none. */
const describeIgnored = (fields: readonly string[]): string =>
  fields.length > 0 ? `not supported and ignored: ${list(fields)}` : '';

/** A route is accepted if at least one of its rules is served. */
export const isInvalid = ({ invalid, hasValidRule }: CompiledRoute): boolean => invalid.length > 0 && !hasValidRule;

/** `rejection` is set if no listener of the parent accepts the route. */
export function routeConditions(rejection: ConditionCause | undefined, route: CompiledRoute): GatewayCondition[] {
  const { invalid, unresolved, ignored } = route;
  const cause = rejection ?? (isInvalid(route) ? { reason: 'UnsupportedValue', message: list(invalid) } : undefined);
  const partial = { type: 'PartiallyInvalid', status: 'True', reason: 'UnsupportedValue' } as const;
  return [
    conditionUnless('Accepted', cause, describeIgnored(ignored)),
    conditionUnless('ResolvedRefs', unresolved[0]),
    // The specification prescribes how this message begins.
    ...(!cause && invalid.length > 0 ? [{ ...partial, message: `Dropped Rule ${list(invalid)}` }] : []),
  ];
}
