/** The authorizer interface and its attributes. `rbac/` implements it with roles and bindings. */
import { ANONYMOUS, type User } from './user.js';

export interface AccessAttributes {
  readonly user: User;
  /**
   * get, list, watch, create, update, patch, delete, deletecollection or impersonate. For non-resource paths, the
   * lower-case HTTP method.
   */
  readonly verb: string;
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly subresource: string | undefined;
  readonly namespace: string | undefined;
  readonly name: string | undefined;
  /** Set only for non-resource requests. */
  readonly path?: string;
  /** The request's selectors, if it has any. */
  readonly fieldSelector?: string;
  readonly labelSelector?: string;
}

export interface AccessDecision {
  readonly allowed: boolean;
  readonly reason: string;
  /** An error that occurred during evaluation. */
  readonly error?: string | undefined;
  /** An explicit denial: later authorizers are not consulted. */
  readonly isFinal?: boolean;
}

/** A user's permissions in a namespace, as reported by a SelfSubjectRulesReview. */
export interface AccessRules {
  readonly resourceRules: readonly {
    readonly verbs: readonly string[];
    readonly apiGroups: readonly string[];
    readonly resources: readonly string[];
    readonly resourceNames?: readonly string[];
  }[];
  readonly nonResourceRules: readonly {
    readonly verbs: readonly string[];
    readonly nonResourceURLs: readonly string[];
  }[];
  /** True if the user may have permissions that could not be listed. */
  readonly incomplete: boolean;
  readonly evaluationError?: string;
}

/** Decides whether a user may perform an action. Used both for requests and for access reviews. */
export interface Authorizer {
  /** Returns synchronously if possible, so that most requests need no extra asynchronous step. */
  authorize(attributes: AccessAttributes): AccessDecision | Promise<AccessDecision>;
  rulesFor(user: User, namespace: string): AccessRules | Promise<AccessRules>;
}

const ALLOWED: AccessDecision = Object.freeze({ allowed: true, reason: 'authenticated users may do everything' });
const DENIED: AccessDecision = Object.freeze({ allowed: false, reason: '' });

const EVERYTHING: AccessRules = {
  resourceRules: [{ verbs: ['*'], apiGroups: ['*'], resources: ['*'] }],
  nonResourceRules: [{ verbs: ['*'], nonResourceURLs: ['*'] }],
  incomplete: false,
};
const NOTHING: AccessRules = { resourceRules: [], nonResourceRules: [], incomplete: false };
const isAnonymous = ({ name }: User) => name === ANONYMOUS.name;

/** Whether a request only reads the health or the version, as load balancers do without credentials. */
export const isProbe = (method: string, path = ''): boolean =>
  /^(get|head)$/i.test(method) && /^\/(healthz|livez|readyz|version)(\/|$)/.test(path);

/**
 * Allows authenticated users everything except impersonation, which is limited to `system:masters`. Anonymous users may
 * only read the health and version endpoints.
 */
export class AllowAuthenticated implements Authorizer {
  authorize({ user, verb, path }: AccessAttributes): AccessDecision {
    const isForOther = verb.startsWith('impersonate') && !user.groups.includes('system:masters');
    return (isAnonymous(user) && !isProbe(verb, path)) || isForOther ? DENIED : ALLOWED;
  }

  rulesFor(user: User): AccessRules {
    return isAnonymous(user) ? NOTHING : EVERYTHING;
  }
}
