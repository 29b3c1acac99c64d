/** May this user do this? `rbac/` answers by roles and bindings. */
import { ANONYMOUS, type User } from './user.js';

export interface AccessAttributes {
  readonly user: User;
  /** get, list, watch, create, update, patch, delete, deletecollection, impersonate; the lower-case method for paths that are no resource. */
  readonly verb: string;
  readonly group: string;
  readonly version: string;
  readonly resource: string;
  readonly subresource: string | undefined;
  readonly namespace: string | undefined;
  readonly name: string | undefined;
  /** For what is not a resource. */
  readonly path?: string;
  /** What the request restricts itself to, as far as anybody says so. */
  readonly fieldSelector?: string;
  readonly labelSelector?: string;
  /** Somebody wants to know; nobody does it. */
  readonly isQuestion?: boolean;
}

export interface AccessDecision {
  readonly allowed: boolean;
  readonly reason: string;
  /** What went wrong on the way to the answer. */
  readonly error?: string | undefined;
  /** A refusal that nobody else is asked about. */
  readonly isFinal?: boolean;
}

/** What somebody may do in a namespace, as a SelfSubjectRulesReview shows it. */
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
  /** There may be more than could be found out. */
  readonly incomplete: boolean;
  readonly evaluationError?: string;
}

/** Decides whether a user may do something. Every request passes here, and reviews get the same answers. */
export interface Authorizer {
  /** Answers at once where it can: most requests should not wait a turn. */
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

/** Every authenticated user may do everything, except that only administrators may act in the name of others. Anybody may probe. */
export class AllowAuthenticated implements Authorizer {
  authorize({ user, verb, path }: AccessAttributes): AccessDecision {
    const isForOther = verb.startsWith('impersonate') && !user.groups.includes('system:masters');
    return (isAnonymous(user) && !isProbe(verb, path)) || isForOther ? DENIED : ALLOWED;
  }

  rulesFor(user: User): AccessRules {
    return isAnonymous(user) ? NOTHING : EVERYTHING;
  }
}
