/** `troupe federation join`: makes the member's key, enrols it at the hub, and installs the agent. */
import { setTimeout as pause } from 'node:timers/promises';
import { proxyVariablesOf } from '../../../bus/nats/https-proxy.js';
import { newUserKey, parseUserSeed } from '../../../bus/user-keys.js';
import type { ConnectOptions } from '../../../client/cluster-client.js';
import type { HttpMemberApi } from '../../../member-agent/transport/http-member-api.js';
import { fetchHubCa, type HubRoute, requestMembership } from '../../../member-agent/transport/hub-client.js';
import { WorkStore } from '../../../member-agent/work-store.js';
import { StatusError } from '../../../schemas/errors.js';
import {
  AGENT_NAME,
  AGENT_NAMESPACE,
  type MemberJoinResult,
  type Membership,
  membershipIn,
  membershipRef,
  recordData,
  recordIn,
  tokenSecretOf,
} from '../../../schemas/federation/membership.js';
import { type JoinToken, parseJoinToken } from '../../../schemas/fleet/join-token.js';
import { commandLine } from '../../../server/process/command-line.js';
import { Progress } from '../../../server/process/progress.js';
import { printable } from '../../output/printable.js';
import { agentNamespace, clusterObjects, namespacedObjects } from './agent-objects.js';
import { removeAgentNamespace } from './leave.js';
import { isTroupe } from './members.js';
import { withCluster } from './open-cluster.js';

export interface JoinOptions extends ConnectOptions {
  readonly name?: string;
  readonly clusterRole: string | false;
  readonly image?: string;
  readonly externalAgent?: boolean;
}

/** Allows for pulling the image. */
const CONNECT_MS = 180_000;
const POLL_MS = 200;

async function findHub({ places, authority }: JoinToken): Promise<{ route: HubRoute; caPem: string }> {
  const problems: string[] = [];
  for (const place of places) {
    const route = { place, proxy: proxyVariablesOf(process.env) };
    try {
      return { route, caPem: await fetchHubCa(route, authority) };
    } catch (error) {
      problems.push(`${place}: ${printable((error as Error).message)}`);
    }
  }
  throw new Error(
    `failed to reach the hub (${problems.join('; ')}): check its firewall, or create a token with another --address`,
  );
}

/** Fails before the token is used if the user may not install the agent. `earlierSeed` is an interrupted attempt's. */
async function checkMember(api: HttpMemberApi, { isReplacing }: JoinToken, { clusterRole }: JoinOptions) {
  if ((await api.get(agentNamespace))?.metadata.deletionTimestamp)
    throw new Error(`the namespace ${AGENT_NAMESPACE} is still being deleted: try again shortly`);
  const secret = await api.get(membershipRef);
  const known = membershipIn(secret);
  if (known && !isReplacing)
    throw new Error(
      `this cluster is already the member ${known.name} of the hub at ${known.places[0]}: run \`${commandLine('federation', ['leave'])}\` first`,
    );
  const role = { apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole' };
  if (clusterRole !== false && !(await api.get({ ...role, metadata: { name: clusterRole } })))
    throw new Error(`the ClusterRole ${clusterRole} does not exist in this cluster`);
  // The binding of the agent's own role cannot be tried before that role exists.
  const objects = clusterObjects(clusterRole).filter(
    ({ kind, metadata }) => kind === role.kind || metadata.name !== AGENT_NAME,
  );
  for (const object of [agentNamespace, ...objects]) await api.apply(object, { dryRun: true });
  return { known, earlierSeed: recordIn<{ nextSeed: string }>(secret)?.nextSeed };
}

/** Resolves with whether an agent will run without further steps. Repeating it with the same token is safe. */
async function enrol(api: HttpMemberApi, token: JoinToken, options: JoinOptions) {
  if (await api.get({ ...membershipRef, metadata: tokenSecretOf(token.id) }))
    throw new Error("this cluster is the hub itself: select the member's kubeconfig with --kubeconfig");
  const { known, earlierSeed } = await checkMember(api, token, options);
  const isBuiltIn = !options.externalAgent && options.image === undefined && (await isTroupe(api));
  const { route, caPem } = await findHub(token);
  const { seed, publicKey } = earlierSeed ? parseUserSeed(earlierSeed) : newUserKey();
  await api.apply(agentNamespace);
  await api.apply({ ...membershipRef, data: recordData({ ...known, nextSeed: seed }) });
  const wanted = { id: token.id, secret: token.secret, name: options.name, publicKey };
  const joined = await requestMembership(route, caPem, wanted).catch(async (error: Error) => {
    const code = error instanceof StatusError ? error.code : 500;
    if (code < 500 && !earlierSeed && !known) await removeAgentNamespace(api);
    const hint = code === 403 ? `. Run \`${commandLine('federation', ['token'])}\` on the hub for a new one` : '';
    throw new Error(`failed to join the hub at ${route.place}: ${printable(error.message)}${hint}`);
  });
  for (const object of [...clusterObjects(options.clusterRole), ...namespacedObjects(options.image)])
    await api.apply(object);
  const membership: Membership = { name: joined.name, seed, places: token.places, caPem, isBuiltIn };
  await api.apply({ ...membershipRef, data: recordData(membership) });
  return { joined, hasAgent: isBuiltIn || options.image !== undefined };
}

/** The agent saves the hub's mark when it has received its Works. */
async function waitForAgent(api: HttpMemberApi, { uid }: MemberJoinResult, { image }: JoinOptions): Promise<void> {
  const store = new WorkStore(api);
  for (const endMs = performance.now() + CONNECT_MS; (await store.readMark())?.hub !== uid; await pause(POLL_MS)) {
    if (performance.now() < endMs) continue;
    const where =
      image === undefined ? "the cluster's log" : `\`kubectl -n ${AGENT_NAMESPACE} describe pods\` and their logs`;
    throw new Error(`the cluster has joined, but its agent has not connected yet, and keeps trying: see ${where}`);
  }
}

export async function joinFederation(
  text: string,
  options: JoinOptions,
  progress: Pick<Progress, 'print'> = new Progress(),
): Promise<void> {
  const token = parseJoinToken(text.trim());
  if (!token.isMember)
    throw new Error(
      `this token is for a machine: run \`${commandLine('federation', ['token'])}\` on the hub for one that admits a cluster`,
    );
  if (options.externalAgent && options.image !== undefined)
    throw new Error('--external-agent and --image exclude each other');
  await withCluster(options, async (api, url) => {
    progress.print(`Joining ${url} to the hub at ${token.places.join(', ')} …`);
    const { joined, hasAgent } = await enrol(api, token, options);
    if (!hasAgent) {
      const agent = commandLine('federation', ['agent', '--kubeconfig', options.kubeconfig ?? 'FILE']);
      return progress.print(`Joined as ${joined.name}. Now start its agent, and keep it running:\n\n  ${agent}`);
    }
    progress.print('Waiting for the agent to connect …');
    await waitForAgent(api, joined, options);
    progress.print(`Joined as ${joined.name}.`);
  });
}
