/** Installs a member's agent and its permissions. A cluster that joins again keeps what the flags do not mention. */
import type { HttpMemberApi } from '../../../features/federation/member-agent/transport/http-member-api.js';
import { AGENT_NAME, AGENT_NAMESPACE, type Membership } from '../../../schemas/federation/membership.js';
import { serviceDefinitions } from '../../../schemas/federation/service-definitions.js';
import { agentNamespace, clusterObjects, hubBindingRef, namespacedObjects } from './agent-objects.js';
import { isTroupe } from './members.js';

export interface AgentFlags {
  readonly clusterRole?: string | false;
  readonly image?: string;
  readonly externalAgent?: boolean;
  readonly services?: boolean;
}

const ROLE = { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole' };
const deploymentRef = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name: AGENT_NAME, namespace: AGENT_NAMESPACE },
};

export interface AgentPlan {
  readonly clusterRole: string | false;
  /** Whether another role is bound. A binding's role cannot be changed. */
  readonly isUnbinding: boolean;
  readonly image: string | undefined;
  readonly runs: 'built-in' | 'deployment' | 'external';
  readonly hasServices: boolean;
}

async function placeOfAgent(api: HttpMemberApi, flags: AgentFlags, known: Membership | undefined) {
  if (flags.externalAgent) return 'external';
  if (flags.image !== undefined) return 'deployment';
  if (known ? known.isBuiltIn : await isTroupe(api)) return 'built-in';
  return (await api.get(deploymentRef)) ? 'deployment' : 'external';
}

/** Changes nothing. Throws if the user may not install the agent. */
export async function planAgent(
  api: HttpMemberApi,
  flags: AgentFlags,
  known: Membership | undefined,
): Promise<AgentPlan> {
  const bound = (await api.get(hubBindingRef))?.['roleRef'].name as string | undefined;
  const clusterRole = flags.clusterRole ?? bound ?? (known ? false : 'cluster-admin');
  if (clusterRole !== false && !(await api.get({ ...ROLE, metadata: { name: clusterRole } })))
    throw new Error(`the ClusterRole ${clusterRole} does not exist in this cluster`);
  const isUnbinding = bound !== undefined && bound !== clusterRole;
  // The binding of the agent's own role cannot be tried before that role exists.
  const objects = clusterObjects(!isUnbinding && clusterRole).filter(
    ({ kind, metadata }) => kind === ROLE.kind || metadata.name !== AGENT_NAME,
  );
  for (const object of [agentNamespace, ...objects]) await api.apply(object, { dryRun: true });
  const hasServices = flags.services ?? !known?.isWithoutServices;
  return { clusterRole, isUnbinding, hasServices, image: flags.image, runs: await placeOfAgent(api, flags, known) };
}

/** A Troupe cluster installs them on first use. Those that the cluster already has are left alone. */
async function installServiceTypes(api: HttpMemberApi): Promise<void> {
  if (await isTroupe(api)) return;
  for (const { metadata, ...definition } of serviceDefinitions) {
    const manifest = { ...definition, metadata: { name: metadata.name } };
    if (!(await api.get(manifest))) await api.apply(manifest);
  }
}

/** Idempotent. */
export async function installAgent(api: HttpMemberApi, plan: AgentPlan): Promise<void> {
  if (plan.hasServices) await installServiceTypes(api);
  if (plan.isUnbinding) await api.delete(hubBindingRef);
  if (plan.runs !== 'deployment') await api.delete(deploymentRef);
  for (const object of [...clusterObjects(plan.clusterRole), ...namespacedObjects(plan.image)]) await api.apply(object);
}
