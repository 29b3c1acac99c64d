/** Compares the permissions of two users. */
import type { IPolicyRule, ISubject } from '../../schemas/api/rbac-v1.js';
import { serviceAccountOf } from '../../schemas/helm/record-writers.js';
import { RBAC_GROUP } from '../../schemas/kinds/access/role.js';
import type { GatewayDependencies } from '../resource-call.js';
import type { AccessAttributes, AccessRules } from './authorizer.js';
import { findEscalation } from './rbac/missing-permissions.js';
import type { User } from './user.js';

const ANYTHING = {
  verb: '*',
  group: '*',
  version: '*',
  resource: '*',
  subresource: undefined,
  namespace: undefined,
  name: undefined,
};

const rulesIn = ({ resourceRules, nonResourceRules }: AccessRules) =>
  [...resourceRules, ...nonResourceRules] as IPolicyRule[];

/** Whether `holder` may do all that `other` may, in every namespace. False if an authorizer cannot tell. */
export async function holdsPermissionsOf(
  { authorizer, caches, turn }: Pick<GatewayDependencies, 'authorizer' | 'caches' | 'turn'>,
  holder: User,
  other: User,
): Promise<boolean> {
  const may = async (user: User, what?: Partial<AccessAttributes>) =>
    (await authorizer.authorize({ ...ANYTHING, ...what, user })).allowed;
  if (await may(holder)) return true;
  const account = serviceAccountOf(other);
  if (account && (await may(holder, { verb: 'impersonate', group: '', resource: 'serviceaccounts', ...account })))
    return true;
  // No rule lists the permissions of `system:masters`.
  if (await may(other)) return false;
  const names = new Set([other.name, account?.name, ...other.groups]);
  const namespaces = new Set(['']);
  for (const { object } of (await caches.of(`rolebindings.${RBAC_GROUP}`)).list(undefined))
    if (object['subjects']?.some(({ name }: ISubject) => names.has(name))) namespaces.add(object.metadata.namespace!);
  for (const namespace of namespaces) {
    const needed = await authorizer.rulesFor(other, namespace);
    const rules = rulesIn(await authorizer.rulesFor(holder, namespace));
    // Users of one team mostly have the same roles, which need no expansion.
    const same = new Set(rules.map((rule) => JSON.stringify(rule)));
    const more = rulesIn(needed).filter((rule) => !same.has(JSON.stringify(rule)));
    if (needed.incomplete || findEscalation(holder, more, { rules, errors: [] })) return false;
    await new Promise<void>((resolve) => turn.afterThisTurn(resolve));
  }
  return true;
}
