/** Loads the Node authorizer on the first request from a node. Most clusters never need it. */
import type { Views } from '../../../runtime/views/view.js';
import { ServiceUnavailableError } from '../../../schemas/errors.js';
import { nodeOfUser } from '../../../schemas/kinds/access/node-user.js';
import type { AccessAttributes, AccessDecision, AccessRules, Authorizer } from '../authorizer.js';
import type { User } from '../user.js';
import type { NodeAuthorizer } from './node-authorizer.js';

const SILENT: AccessDecision = Object.freeze({ allowed: false, reason: '' });
const NOTHING: AccessRules = { resourceRules: [], nonResourceRules: [], incomplete: false };

export class LazyNodeAuthorizer implements Authorizer {
  #views: Views | undefined;
  #nodes: NodeAuthorizer | undefined;

  /** Call before the first request. */
  follow(views: Views): void {
    this.#views = views;
  }

  authorize(attributes: AccessAttributes): AccessDecision | Promise<AccessDecision> {
    if (nodeOfUser(attributes.user.name, attributes.user.groups) === undefined) return SILENT;
    return this.#nodes?.authorize(attributes) ?? this.#loaded().then((nodes) => nodes.authorize(attributes));
  }

  rulesFor({ name, groups }: User): AccessRules {
    if (nodeOfUser(name, groups) === undefined) return NOTHING;
    const evaluationError = 'node authorizer does not support user rule resolution';
    return { ...NOTHING, incomplete: true, evaluationError };
  }

  async #loaded(): Promise<NodeAuthorizer> {
    const { NodeAuthorizer } = await import('./node-authorizer.js');
    if (!this.#views) throw new ServiceUnavailableError('the node authorizer is not ready yet');
    return (this.#nodes ??= new NodeAuthorizer(this.#views));
  }
}
