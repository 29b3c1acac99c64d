/** The `Node,RBAC` chain. Users that are not nodes go straight to RBAC and pay nothing for the Node authorizer. */
import { nodeOfUser } from '../../../schemas/kinds/access/node-user.js';
import type { AccessAttributes, AccessDecision, AccessRules, Authorizer } from '../authorizer.js';
import { AuthorizerChain } from '../authorizer-chain.js';
import type { User } from '../user.js';

export class NodesAndRoles implements Authorizer {
  readonly #both: AuthorizerChain;

  constructor(
    nodes: Authorizer,
    private readonly roles: Authorizer,
  ) {
    this.#both = new AuthorizerChain([nodes, roles]);
  }

  authorize(attributes: AccessAttributes): AccessDecision | Promise<AccessDecision> {
    return this.#authorizerFor(attributes.user).authorize(attributes);
  }

  rulesFor(user: User, namespace: string): AccessRules | Promise<AccessRules> {
    return this.#authorizerFor(user).rulesFor(user, namespace);
  }

  #authorizerFor({ name, groups }: User): Authorizer {
    return nodeOfUser(name, groups) === undefined ? this.roles : this.#both;
  }
}
