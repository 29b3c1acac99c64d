/**
 * Authorizes impersonation. As in Kubernetes, constrained impersonation is tried first. It requires one permission
 * for the identity and one for the action performed as that identity. The fallback is the legacy `impersonate` verb,
 * which covers all actions.
 */
import { ForbiddenError } from '../../../schemas/errors.js';
import type { AccessAttributes, AccessDecision, Authorizer } from '../authorizer.js';
import { denialError } from '../denial-error.js';
import { accountGroups, type User } from '../user.js';
import { validateExtra } from './extra-rules.js';
import { accountOf, ASSOCIATED_NODE, type Mode, MODES, nodeOf } from './modes.js';

export interface Impersonated {
  readonly user: User;
  /** The constrained verb that allowed the impersonation. Absent for legacy impersonation. */
  readonly constraint?: string;
}

type Asked = Pick<AccessAttributes, 'resource' | 'subresource' | 'namespace' | 'name'>;

const GROUP = 'authentication.k8s.io';
/** With at least this many groups or extra values, a wildcard permission is checked first. */
const MANY = 4;

/**
 * `attributes` holds the request's attributes, with the original user. If no mode allows the impersonation, throws the
 * ForbiddenError of the first mode that applies to `wanted`.
 */
export async function authorizeImpersonation(
  wanted: User,
  attributes: AccessAttributes,
  authorizer: Pick<Authorizer, 'authorize'>,
): Promise<Impersonated> {
  let first: ForbiddenError | undefined;
  for (const mode of [...MODES, undefined]) {
    if (mode && !mode.isFor(wanted, attributes.user)) continue;
    try {
      return await new Attempt(wanted, attributes, authorizer, mode).run();
    } catch (error) {
      if (!(error instanceof ForbiddenError)) throw error;
      first ??= error;
    }
  }
  throw first!;
}

class Attempt {
  readonly #requestor: User;
  readonly #verb: string;

  constructor(
    private readonly wanted: User,
    private readonly attributes: AccessAttributes,
    private readonly authorizer: Pick<Authorizer, 'authorize'>,
    private readonly mode: Mode | undefined,
  ) {
    this.#verb = mode ? `impersonate:${mode.name}` : 'impersonate';
    this.#requestor = mode === ASSOCIATED_NODE ? withKeysAlone(attributes.user) : attributes.user;
  }

  async run(): Promise<Impersonated> {
    const { mode, attributes, wanted } = this;
    if (mode)
      await this.#requireAccess({
        ...attributes,
        user: this.#requestor,
        verb: `impersonate-on:${mode.name}:${attributes.verb}`,
      });
    await this.#authorizeImpersonation(this.#identity());
    if (wanted.uid) await this.#authorizeImpersonation({ ...targetAttributes('uids', wanted.uid), isAttribute: true });
    await this.#mayHaveGroups(wanted.groups);
    await this.#mayHaveExtra(wanted.extra ?? {});
    const user = { ...wanted, groups: withImplicitGroup(wanted.name, this.#groups()) };
    return mode ? { user, constraint: this.#verb } : { user };
  }

  #identity(): Asked {
    const { mode, wanted } = this;
    const account = accountOf(wanted);
    if (account) return { ...targetAttributes('serviceaccounts', account.name), namespace: account.namespace };
    const node = mode && nodeOf(wanted);
    // The associated-node permission does not depend on which node the pod runs on.
    return node
      ? targetAttributes('nodes', mode === ASSOCIATED_NODE ? '*' : node)
      : targetAttributes('users', wanted.name);
  }

  #groups(): readonly string[] {
    const { mode, wanted } = this;
    const account = accountOf(wanted);
    if (account && wanted.groups.length === 0) return accountGroups(account.namespace);
    return mode && nodeOf(wanted) !== undefined ? ['system:nodes'] : wanted.groups;
  }

  async #mayHaveGroups(groups: readonly string[]): Promise<void> {
    if (this.mode) {
      const refuse = (name: string, what: string) =>
        this.#deny(targetAttributes('groups', name), `impersonating the ${what} group is not allowed`);
      if (groups.includes('')) refuse('', 'empty string');
      if (groups.includes('system:masters')) refuse('system:masters', 'system:masters');
      if (groups.length >= MANY && (await this.#isAllowed(targetAttributes('groups', '*')))) return;
    }
    for (const group of groups) await this.#authorizeImpersonation(targetAttributes('groups', group));
  }

  async #mayHaveExtra(extra: NonNullable<User['extra']>): Promise<void> {
    const all = Object.entries(extra).flatMap(([key, values]) =>
      values.map((value) => ({ ...targetAttributes('userextras', value, key), isAttribute: true })),
    );
    if (this.mode) {
      const problem = validateExtra(extra);
      if (problem !== undefined) this.#deny(targetAttributes('userextras', ''), problem);
      if (all.length >= MANY && (await this.#isAllowed(targetAttributes('userextras', '*', '*')))) return;
    }
    for (const attributes of all) await this.#authorizeImpersonation(attributes);
  }

  /** Legacy impersonation checks users, groups and service accounts in the core API group. */
  #attributes({ isAttribute = false, ...attributes }: Asked & { readonly isAttribute?: boolean }): AccessAttributes {
    const group = this.mode || isAttribute ? GROUP : '';
    return { ...attributes, user: this.#requestor, verb: this.#verb, group, version: 'v1' };
  }

  #authorizeImpersonation(attributes: Asked & { readonly isAttribute?: boolean }): Promise<void> {
    return this.#requireAccess(this.#attributes(attributes));
  }

  async #isAllowed(attributes: Asked): Promise<boolean> {
    return (await this.authorizer.authorize(this.#attributes(attributes))).allowed;
  }

  async #requireAccess(attributes: AccessAttributes): Promise<void> {
    const decision: AccessDecision = await this.authorizer.authorize(attributes);
    if (!decision.allowed) throw denialError(decision, attributes);
  }

  #deny(attributes: Asked, reason: string): never {
    throw denialError({ allowed: false, reason }, this.#attributes(attributes));
  }
}

const targetAttributes = (resource: string, name: string, subresource?: string): Asked => ({
  resource,
  subresource,
  namespace: undefined,
  name,
});

/** Drops the values of `extra`, so that the decision is the same for all pods of a service account on any node. */
function withKeysAlone(user: User): User {
  const keys = Object.keys(user.extra ?? {}).sort();
  return { ...user, extra: { 'authentication.kubernetes.io/associated-node-keys': keys } };
}

function withImplicitGroup(name: string, groups: readonly string[]): readonly string[] {
  const isNobody = name === 'system:anonymous';
  if (!isNobody && groups.includes('system:unauthenticated')) return groups;
  const everybody = isNobody ? 'system:unauthenticated' : 'system:authenticated';
  return groups.includes(everybody) ? groups : [...groups, everybody];
}
