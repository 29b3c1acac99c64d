/**
 * Kubernetes' Node authorizer: a node may read what its pods need and write its own status. It has no opinion on other
 * users.
 */
import type { Views } from '../../../runtime/views/view.js';
import { nodeOfUser } from '../../../schemas/kinds/access/node-user.js';
import { rulesOfRole } from '../../../schemas/kinds/access/default-roles.js';
import { keyOf } from '../../../schemas/meta/object.js';
import type { AccessAttributes, AccessDecision, Authorizer } from '../authorizer.js';
import { CompiledPermissions } from '../rbac/compiled-permissions.js';
import { NodeRelations } from './node-relations.js';
import { NODE_RULES, type NodeRuling } from './node-rules.js';

const ALLOWED: AccessDecision = Object.freeze({ allowed: true, reason: '' });
const ROLE = 'system:node';

const denied = (reason: string): AccessDecision => ({ allowed: false, reason });

export class NodeAuthorizer implements Pick<Authorizer, 'authorize'> {
  readonly #relations: NodeRelations;
  #common: CompiledPermissions | undefined;

  /** Opens no views yet: each is opened when a node first needs it. */
  constructor(views: Views) {
    this.#relations = new NodeRelations(views);
  }

  authorize(attributes: AccessAttributes): AccessDecision | Promise<AccessDecision> {
    const { user, group, resource, path } = attributes;
    const node = nodeOfUser(user.name, user.groups);
    if (!node) return denied(`unknown node for user ${JSON.stringify(user.name)}`);
    const rule = path === undefined ? NODE_RULES.get(`${group}/${resource}`) : undefined;
    if (rule) return this.#decide(rule(attributes, node), attributes, node);
    return this.#commonPermissions().findAllowingRule(attributes) ? ALLOWED : denied('');
  }

  #decide(ruling: NodeRuling, attributes: AccessAttributes, node: string): AccessDecision | Promise<AccessDecision> {
    if (ruling === true) return ALLOWED;
    if (typeof ruling === 'string') return denied(ruling);
    if (!attributes.name) return denied('No Object name found');
    const decided = (isRelated: boolean) =>
      isRelated ? ALLOWED : denied(`no relationship found between node '${node}' and this object`);
    const found = this.#relations.has(node, ruling.related, keyOf(attributes.namespace, attributes.name));
    return found instanceof Promise ? found.then(decided) : decided(found);
  }

  /** Uses Kubernetes' default `system:node` rules, regardless of edits to the cluster's copy of that role. */
  #commonPermissions(): CompiledPermissions {
    this.#common ??= new CompiledPermissions({ grants: [{ rules: rulesOfRole(ROLE), source: ROLE }], errors: [] });
    return this.#common;
  }
}
