/**
 * Applies authorization only if the cluster enforces it. A cluster created by an older version keeps allowing
 * everything to authenticated users until an administrator turns enforcement on.
 */
import type { DenialReport } from '../../runtime/writes/denial-report.js';
import type { View, Views, ViewSpec } from '../../runtime/views/view.js';
import { ENFORCED, isEnforced } from '../../schemas/kinds/core/enforcement.js';
import {
  type AccessAttributes,
  type AccessDecision,
  type AccessRules,
  AllowAuthenticated,
  type Authorizer,
} from './authorizer.js';
import type { User } from './user.js';

const SWITCH: ViewSpec<{ readonly isOn: boolean }> = {
  type: 'namespaces',
  concerns: (key) => key === ENFORCED.namespace,
  project: (namespace, key) => (key === ENFORCED.namespace ? { isOn: isEnforced(namespace) } : undefined),
  fallback: () => ({ isOn: true }),
};

/** Bounds the reported path, which the client controls. */
const PATH_LENGTH_MAX = 100;

export class SwitchableAuthorizer implements Authorizer {
  readonly #open = new AllowAuthenticated();
  #switch: View<{ readonly isOn: boolean }> | undefined;

  #denials: DenialReport | undefined;

  constructor(private readonly rules: Authorizer) {}

  /**
   * Call before the first request. `rejections` records the requests that enforcement would deny. Idempotent. Throws
   * ServiceUnavailableError.
   */
  async follow(views: Views, rejections: DenialReport): Promise<void> {
    this.#denials = rejections;
    this.#switch ??= await views.of(SWITCH);
  }

  /** Whether authorization is enforced. Also true while the cluster is being created. */
  get isEnforcing(): boolean {
    return this.#switch?.get(ENFORCED.namespace)?.isOn ?? true;
  }

  authorize(attributes: AccessAttributes): AccessDecision | Promise<AccessDecision> {
    const decision = this.rules.authorize(attributes);
    if (decision instanceof Promise) return decision.then((resolved) => this.#inEffect(resolved, attributes));
    return this.#inEffect(decision, attributes);
  }

  #inEffect(decision: AccessDecision, attributes: AccessAttributes): AccessDecision {
    if (decision.allowed || this.isEnforcing) return decision;
    const open = this.#open.authorize(attributes);
    if (open.allowed && !attributes.isQuestion)
      this.#denials?.record({ who: attributes.user.name, what: describeRequest(attributes), why: 'no role allows it' });
    return open;
  }

  rulesFor(user: User, namespace: string): AccessRules | Promise<AccessRules> {
    return (this.isEnforcing ? this.rules : this.#open).rulesFor(user, namespace);
  }
}

/** Describes a request, e.g. `list pods in shop`. Object names are omitted, because roles rarely list them. */
function describeRequest({ verb, group, resource, subresource, namespace, path }: AccessAttributes): string {
  if (path !== undefined) return `${verb} ${path.slice(0, PATH_LENGTH_MAX)}`;
  const type = `${resource}${group && `.${group}`}${subresource ? `/${subresource}` : ''}`;
  return `${verb} ${type}${namespace ? ` in ${namespace}` : ''}`;
}
