/** Collects audit data while a request is handled. Requests have it only if audit logging is enabled. */
import type { AccessDecision } from '../access/authorizer.js';
import type { User } from '../access/user.js';

export interface RequestAudit {
  /** Records the authenticated user. Resolves when the request may continue. */
  recordUser(user: User): Promise<void>;
  /** Records the impersonated user. `constraint` is the constrained verb, absent for legacy impersonation. */
  impersonated(user: User, constraint?: string): void;
  recordDecision(decision: AccessDecision): void;
  /** Records the object in the request body as it was sent. Later changes to it are not logged. */
  recordRequestObject(object: unknown): void;
  /** Records that the connection has been upgraded to another protocol. */
  recordUpgrade(): void;
  /** The first value for a key wins. With `level`, the annotation is added only at that audit level or above. */
  readonly annotate: (key: string, value: string, level?: 'Request') => void;
}
