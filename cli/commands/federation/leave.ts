/** `troupe federation leave`: revokes the member at its hub and removes the agent. Workloads keep running. */
import { proxyVariablesOf } from '../../../bus/dial/proxy.js';
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { ignoreTimeout, Pending, waitFor } from '../../../client/wait-for.js';
import type { MemberApi } from '../../../features/federation/member-agent/member-api.js';
import { requestLeave } from '../../../features/federation/member-agent/transport/hub-client.js';
import { StatusError } from '../../../schemas/errors.js';
import { type Membership, membershipIn, membershipRef } from '../../../schemas/federation/membership.js';
import { commandLine } from '../../../server/process/command-line.js';
import { Progress } from '../../../server/process/progress.js';
import { agentNamespace, clusterObjects } from './agent-objects.js';
import { withCluster } from './open-cluster.js';

const REMOVAL_MS = 30_000;
const POLL_MS = 200;

/** Returns why the hub may still list the member. */
async function tellHub(membership: Membership): Promise<string | undefined> {
  let problem: string | undefined;
  for (const place of membership.places) {
    try {
      await requestLeave({ place, proxy: proxyVariablesOf(process.env) }, membership);
      return undefined;
    } catch (error) {
      if (error instanceof StatusError && error.code === 401) return undefined; // Already revoked or replaced.
      problem = `${place}: ${(error as Error).message}`;
    }
  }
  return problem;
}

/** Waits a while for it to be gone, so that the cluster can join again at once. */
export async function removeAgentNamespace(api: MemberApi): Promise<void> {
  if (!(await api.get(agentNamespace))?.metadata.deletionTimestamp) await api.delete(agentNamespace);
  const wait = { deadlineMs: REMOVAL_MS, intervalMs: POLL_MS };
  await waitFor(wait, async () => (await api.get(agentNamespace)) && new Pending()).catch(ignoreTimeout);
}

export function leaveFederation(options: ConnectOptions): Promise<void> {
  const progress = new Progress();
  return withCluster(options, async (api, url) => {
    if (!(await api.get(agentNamespace))) throw new Error(`the cluster at ${url} is not a member of a federation`);
    const membership = membershipIn(await api.get(membershipRef));
    if (membership) progress.print(`Leaving the hub at ${membership.places.join(', ')} …`);
    const problem = membership && (await tellHub(membership));
    await api.delete(membershipRef);
    for (const object of clusterObjects('any')) await api.delete(object);
    await removeAgentNamespace(api);
    progress.print('The cluster has left the federation. Its workloads keep running.');
    if (problem)
      progress.print(
        `The hub was not reached (${problem}). Run \`${commandLine('federation', ['remove', membership.name])}\` there.`,
      );
  });
}
