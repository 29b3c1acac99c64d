/** Builds an API server's authorization from `--authorization-mode`. */
import type { Authorizer } from '../../gateway/access/authorizer.js';
import type { HealthCheck } from '../../gateway/discovery/health.js';
import type { AdmissionPlugin } from '../../runtime/writes/admission-plugin.js';
import type { DenialReport } from '../../runtime/writes/denial-report.js';
import type { Views } from '../../runtime/views/view.js';
import { commandLine } from '../process/command-line.js';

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
   * False if every authenticated user has full access, as in clusters created by older versions. Valid after `follow`.
   */
  readonly isEnforced: boolean;
  /**
   * Starts watching roles and bindings. Call it before the first request. Idempotent. Throws ServiceUnavailableError.
   */
  follow(views: Views, rejections: DenialReport): Promise<void>;
  /** Reports whether the default roles were created. */
  setRolesCreated(arePresent: boolean): void;
}

/**
 * Returns undefined for AlwaysAllow. Without a mode, a setting stored in the cluster decides whether RBAC is enforced.
 */
export async function createAuthorization(mode: AuthorizationMode | undefined): Promise<Authorization | undefined> {
  if (mode === 'AlwaysAllow') return undefined;
  const { RbacAuthorizer } = await import('../../gateway/access/rbac/rbac-authorizer.js');
  const { SwitchableAuthorizer } = await import('../../gateway/access/switchable-authorizer.js');
  const { LazyRoles } = await import('../../gateway/access/lazy-roles.js');
  const { LazyNodeAuthorizer } = await import('../../gateway/access/node/lazy-node-authorizer.js');
  const { NodesAndRoles } = await import('../../gateway/access/node/nodes-and-roles.js');
  const { EscalationCheck } = await import('../../gateway/access/rbac/escalation-check.js');
  const { SignerCheck } = await import('../../gateway/access/rbac/signer-check.js');
  const { SwitchGuard } = await import('../../gateway/access/rbac/switch-guard.js');
  const roles = new RbacAuthorizer();
  const nodes = new LazyNodeAuthorizer();
  const both = mode === 'RBAC' ? roles : new NodesAndRoles(nodes, roles);
  const authorizer = mode === undefined ? new SwitchableAuthorizer(both) : undefined;
  const isEnforced = () => authorizer?.isEnforcing ?? true;
  const lateRoles = new LazyRoles(authorizer ?? both);
  return {
    authorizer: lateRoles,
    nodes,
    plugins: [new EscalationCheck(roles), new SignerCheck(roles), new SwitchGuard(roles)].map((plugin) => ({
      name: plugin.name,
      handles: (write) => plugin.handles(write),
      ignoresUpdate: (update) => plugin instanceof SwitchGuard && plugin.ignoresUpdate(update),
      check: (request) => (isEnforced() ? plugin.check(request) : undefined),
    })),
    healthCheck: {
      name: 'poststarthook/rbac/bootstrap-roles',
      endpoints: ['readyz'],
      failure: () => (lateRoles.areLoaded ? undefined : 'not finished'),
    },
    get isEnforced() {
      return isEnforced();
    },
    async follow(views, rejections) {
      nodes.follow(views);
      await Promise.all([roles.follow(views), authorizer?.follow(views, rejections)]);
    },
    setRolesCreated: (arePresent) => lateRoles.markCreated(arePresent),
  };
}

/** Returns the warning that is printed at every start if RBAC is not enforced. */
export function openAccessWarning(authorization: Authorization | undefined): string | undefined {
  if (!authorization)
    return 'Warning: with --authorization-mode=AlwaysAllow, every authenticated user and every pod has full access. Use RBAC to restrict it.';
  if (authorization.isEnforced) return undefined;
  return `Warning: this cluster was created by an older version, so every authenticated user and every pod has full access. Run \`${commandLine('access', ['enforce'])}\` to enforce RBAC.`;
}
