/** Builds an API server's authorization from `--authorization-mode`. */
import type { Authorizer } from '../../gateway/access/authorizer.js';
import type { HealthCheck } from '../../gateway/discovery/health.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import type { Views } from '../../runtime/views/view.js';

/** Named as in kube-apiserver. `Node` authorizes nodes that use the HTTP API, as kubelets do. */
export type AuthorizationMode = 'AlwaysAllow' | 'RBAC' | 'Node,RBAC';

export interface Authorization {
  readonly authorizer: Authorizer;
  /** The Node authorizer, for chains defined by `--authorization-config`. */
  readonly nodes: Authorizer;
  /** Admission plugins that check users' writes. */
  readonly plugins: readonly AdmissionPlugin[];
  /** The API is not ready until the default roles exist, because without them only administrators have access. */
  readonly healthCheck: HealthCheck;
  /**
   * Starts watching roles and bindings. Call it before the first request. Idempotent. Throws ServiceUnavailableError.
   */
  follow(views: Views): Promise<void>;
  /** Reports whether the default roles were created. */
  setRolesCreated(arePresent: boolean): void;
}

/** Returns undefined for AlwaysAllow. The default is `Node,RBAC`. */
export async function createAuthorization(mode: AuthorizationMode | undefined): Promise<Authorization | undefined> {
  if (mode === 'AlwaysAllow') return undefined;
  const { RbacAuthorizer } = await import('../../gateway/access/rbac/rbac-authorizer.js');
  const { LazyRoles } = await import('../../gateway/access/lazy-roles.js');
  const { LazyNodeAuthorizer } = await import('../../gateway/access/node/lazy-node-authorizer.js');
  const { NodesAndRoles } = await import('../../gateway/access/node/nodes-and-roles.js');
  const { EscalationCheck } = await import('../../gateway/access/rbac/escalation-check.js');
  const { SignerCheck } = await import('../../gateway/access/rbac/signer-check.js');
  const roles = new RbacAuthorizer();
  const nodes = new LazyNodeAuthorizer();
  const lateRoles = new LazyRoles(mode === 'RBAC' ? roles : new NodesAndRoles(nodes, roles));
  return {
    authorizer: lateRoles,
    nodes,
    plugins: [new EscalationCheck(roles), new SignerCheck(roles)],
    healthCheck: {
      name: 'poststarthook/rbac/bootstrap-roles',
      endpoints: ['readyz'],
      failure: () => (lateRoles.areLoaded ? undefined : 'not finished'),
    },
    async follow(views) {
      nodes.follow(views);
      await roles.follow(views);
    },
    setRolesCreated: (arePresent) => lateRoles.markCreated(arePresent),
  };
}

/** Returns the warning that is printed at every start if RBAC is not enforced. */
export function openAccessWarning(authorization: Authorization | undefined): string | undefined {
  if (authorization) return undefined;
  return 'Warning: with --authorization-mode=AlwaysAllow, every authenticated user and every pod has full access. Use RBAC to restrict it.';
}
