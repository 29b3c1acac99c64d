/** Authenticates and authorizes requests. */
import { UnauthorizedError } from '../../schemas/errors.js';
import type { AnonymousRules } from '../../schemas/access/read-authentication.js';
import type { ApiRequest } from '../api-request.js';
import type { RequestAudit } from '../audit/request-audit.js';
import type { Authenticator } from './authenticator.js';
import { type AccessAttributes, type AccessDecision, type Authorizer, isProbe } from './authorizer.js';
import { requestAttributes } from './request-attributes.js';
import { isImpersonating, parseImpersonation } from './impersonation/impersonation-headers.js';
import { denialError } from './denial-error.js';
import { splitTarget } from '../query.js';
import { ANONYMOUS, type User } from './user.js';

export class RequestAccess {
  constructor(
    private readonly authenticator: Authenticator,
    private readonly authorizer: Authorizer,
    private readonly anonymous?: AnonymousRules,
  ) {}

  /** Synchronous fast path for an already authenticated connection. Not used for impersonated or audited requests. */
  known(request: ApiRequest): User | undefined {
    return isImpersonating(request) || request.audit ? undefined : this.authenticator.known(request);
  }

  /**
   * Returns the effective user, after impersonation. Throws UnauthorizedError, or ForbiddenError if the impersonation
   * is not allowed.
   */
  async userOf(request: ApiRequest): Promise<User> {
    const user = (await this.authenticator.authenticate(request)) ?? this.#anonymousOf(request);
    if (!user) throw new UnauthorizedError();
    if (request.audit) await request.audit.recordUser(user);
    if (!isImpersonating(request)) return user;
    const wanted = parseImpersonation(request);
    if (!wanted) return user;
    const { path, query } = splitTarget(request.target);
    const { authorizeImpersonation } = await import('./impersonation/impersonator.js');
    const other = await authorizeImpersonation(
      wanted,
      requestAttributes(user, request.method, path, query),
      this.authorizer,
    );
    request.audit?.impersonated(other.user, other.constraint);
    return other.user;
  }

  #anonymousOf({ method, target }: ApiRequest): User | undefined {
    const { path } = splitTarget(target);
    const { isEnabled, paths } = this.anonymous ?? { isEnabled: isProbe(method, path) };
    return isEnabled && (!paths || paths.includes(path)) ? ANONYMOUS : undefined;
  }

  /** Throws ForbiddenError, synchronously if the authorizer decides synchronously. */
  authorize(attributes: AccessAttributes, audit?: RequestAudit): void | Promise<void> {
    const decision = this.authorizer.authorize(attributes);
    if (decision instanceof Promise) return decision.then((resolved) => assertAllowed(resolved, attributes, audit));
    assertAllowed(decision, attributes, audit);
  }
}

function assertAllowed(decision: AccessDecision, attributes: AccessAttributes, audit?: RequestAudit): void {
  audit?.recordDecision(decision);
  if (!decision.allowed) throw denialError(decision, attributes);
}
