/** What `--authorization-mode` chooses: who may do what in a process's API. */
import type { Authorizer } from '../../gateway/access/authorizer.js';
import type { HealthCheck } from '../../gateway/discovery/health.js';
import type { AdmissionPlugIn } from '../../runtime/writes/plug-in.js';
import type { RefusalBook } from '../../runtime/writes/refusal-book.js';
import type { Views } from '../../runtime/views/view.js';
import { commandLine } from '../process/command-line.js';

/** In Kubernetes' spelling. `Node` is for nodes that come through the API, as kubelets do. */
export type AuthorizationMode = 'AlwaysAllow' | 'RBAC' | 'Node,RBAC';

export interface Authorization {
  readonly authorizer: Authorizer;
  /** What `Node` stands for, for those who put their own authorizers in a row. */
  readonly nodes: Authorizer;
  /** For the writes of users. */
  readonly plugIns: readonly AdmissionPlugIn[];
  /** The API isn't ready before the default roles are there: without them nobody but an administrator may do anything. */
  readonly healthCheck: HealthCheck;
  /** False where whoever is authenticated may do everything, as in clusters of older versions. Known once it follows. */
  readonly isClosed: boolean;
  /** Comes before the first request. Repeatable. Throws ServiceUnavailableError. */
  follow(views: Views, refusals: RefusalBook): Promise<void>;
  /** Comes once the default roles have been made, or could not be. */
  rolesMade(areThere: boolean): void;
}

/** Undefined where every authenticated user may do everything. Without a mode the cluster itself says whether roles count. */
export async function authorizationOf(mode: AuthorizationMode | undefined): Promise<Authorization | undefined> {
  if (mode === 'AlwaysAllow') return undefined;
  const { RbacAuthorizer } = await import('../../gateway/access/rbac/rbac-authorizer.js');
  const { EnforcedRights } = await import('../../gateway/access/enforced-rights.js');
  const { LateRoles } = await import('../../gateway/access/late-roles.js');
  const { LateNodes } = await import('../../gateway/access/node/late-nodes.js');
  const { NodesAndRoles } = await import('../../gateway/access/node/nodes-and-roles.js');
  const { EscalationCheck } = await import('../../gateway/access/rbac/escalation-check.js');
  const { SignerCheck } = await import('../../gateway/access/rbac/signer-check.js');
  const { SwitchGuard } = await import('../../gateway/access/rbac/switch-guard.js');
  const roles = new RbacAuthorizer();
  const nodes = new LateNodes();
  const both = mode === 'RBAC' ? roles : new NodesAndRoles(nodes, roles);
  const rights = mode === undefined ? new EnforcedRights(both) : undefined;
  const isClosed = () => rights?.areOn ?? true;
  const lateRoles = new LateRoles(rights ?? both);
  return {
    authorizer: lateRoles,
    nodes,
    plugIns: [new EscalationCheck(roles), new SignerCheck(roles), new SwitchGuard(roles)].map((plugIn) => ({
      name: plugIn.name,
      looksAt: (write) => plugIn.looksAt(write),
      check: (request) => (isClosed() ? plugIn.check(request) : undefined),
    })),
    healthCheck: {
      name: 'poststarthook/rbac/bootstrap-roles',
      endpoints: ['readyz'],
      failure: () => (lateRoles.areThere ? undefined : 'not finished'),
    },
    get isClosed() {
      return isClosed();
    },
    async follow(views, refusals) {
      nodes.follow(views);
      await Promise.all([roles.follow(views), rights?.follow(views, refusals)]);
    },
    rolesMade: (areThere) => lateRoles.made(areThere),
  };
}

/** What each start says where not only roles decide. */
export function openNotice(authorization: Authorization | undefined): string | undefined {
  if (!authorization)
    return 'Whoever is authenticated may do everything, and so may each pod: --authorization-mode=AlwaysAllow. RBAC ends that.';
  if (authorization.isClosed) return undefined;
  return `An older version founded this cluster, so whoever is authenticated may do everything, and so may each pod. \`${commandLine('access', ['enforce'])}\` ends that.`;
}
