/** `troupe federation join`: makes the member's key, enrols it at the hub, and installs the agent. */
import { proxyVariablesOf } from '../../../bus/dial/proxy.js';
import { newUserKey, parseUserSeed } from '../../../bus/user-keys.js';
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { Pending, waitFor } from '../../../client/wait-for.js';
import type { HttpMemberApi } from '../../../features/federation/member-agent/transport/http-member-api.js';
import {
  fetchHubCa,
  type HubRoute,
  requestMembership,
} from '../../../features/federation/member-agent/transport/hub-client.js';
import { WorkStore } from '../../../features/federation/member-agent/work-store.js';
import { StatusError } from '../../../schemas/errors.js';
import {
  AGENT_NAMESPACE,
  type Membership,
  membershipIn,
  membershipRef,
  recordData,
  recordIn,
  tokenSecretOf,
} from '../../../schemas/federation/membership.js';
import { type JoinToken, parseJoinToken } from '../../../schemas/fleet/join-token.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { commandLine, followUpLine } from '../../../server/process/command-line.js';
import { Progress } from '../../../server/process/progress.js';
import { agentNamespace } from './agent-objects.js';
import { type AgentFlags, installAgent, planAgent } from './install-agent.js';
import { removeAgentNamespace } from './leave.js';
import { readConnection } from './members.js';
import { withCluster } from './open-cluster.js';
import { printableLine } from '../../../schemas/text/printable.js';

export interface JoinOptions extends ConnectOptions, AgentFlags {
  readonly name?: string;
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
      problems.push(`${place}: ${(error as Error).message}`);
    }
  }
  throw new Error(
    `failed to reach the hub (${problems.join('; ')}): check its firewall, or create a token with another --address`,
  );
}

/** Returns the member's new record. Repeating it with the same token is safe. */
async function enrol(api: HttpMemberApi, token: JoinToken, name: string | undefined, secret: KubeObject | undefined) {
  const [known, earlierSeed] = [membershipIn(secret), recordIn<{ nextSeed: string }>(secret)?.nextSeed];
  const { route, caPem } = await findHub(token);
  const { seed, publicKey } = earlierSeed ? parseUserSeed(earlierSeed) : newUserKey();
  await api.apply(agentNamespace);
  await api.apply({ ...membershipRef, data: recordData({ ...known, nextSeed: seed }) });
  // A member sends its own name, so that it cannot take over another's with a token that was meant for that one.
  const wanted = { id: token.id, secret: token.secret, name: name ?? known?.name, publicKey };
  const joined = await requestMembership(route, caPem, wanted).catch(async (error: Error) => {
    const code = error instanceof StatusError ? error.code : 500;
    if (code < 500 && !secret) await removeAgentNamespace(api);
    const hint = code === 403 ? `. Run \`${commandLine('federation', ['token'])}\` on the hub for a new one` : '';
    throw new Error(`failed to join the hub at ${route.place}: ${error.message}${hint}`);
  });
  return { name: joined.name, seed, places: token.places, caPem, tokenId: token.id };
}

/** The token is used only after everything has been checked that can be. */
async function join(api: HttpMemberApi, token: JoinToken, options: JoinOptions) {
  if (await api.get({ ...membershipRef, metadata: tokenSecretOf(token.id) }))
    throw new Error('this cluster is the hub itself: select the member with --kubeconfig or --context');
  if ((await api.get(agentNamespace))?.metadata.deletionTimestamp)
    throw new Error(`the namespace ${AGENT_NAMESPACE} is still being deleted: try again shortly`);
  const secret = await api.get(membershipRef);
  const known = membershipIn(secret);
  const isRepeated = known?.tokenId === token.id;
  if (known && ((options.name ?? known.name) !== known.name || !(isRepeated || token.isReplacing)))
    throw new Error(
      `this cluster is already the member ${known.name} of the hub at ${known.places[0]}: run \`${followUpLine('federation', ['leave'])}\` first`,
    );
  const plan = await planAgent(api, options, known);
  const enrolled = isRepeated ? known : await enrol(api, token, options.name, secret);
  await installAgent(api, plan);
  const membership: Membership = {
    ...enrolled,
    isBuiltIn: plan.runs === 'built-in',
    isWithoutServices: plan.hasServices ? undefined : true,
  };
  await api.apply({ ...membershipRef, data: recordData(membership) });
  return { membership, runs: plan.runs };
}

/** The agent saves the hub's mark when it has received its Works. */
async function waitForAgent(api: HttpMemberApi, membership: Membership, progress: Pick<Progress, 'print'>) {
  const store = new WorkStore(api);
  const shown = new Set<string>();
  const timeoutMessage = (): string => describeUnconnected(membership, shown.size > 0);
  await waitFor({ deadlineMs: CONNECT_MS, intervalMs: POLL_MS, timeoutMessage }, async () => {
    const connection = await readConnection(api, membership);
    if (connection?.connectedTo !== undefined && (await store.readMark())) return undefined;
    for (const error of connection?.errors ?? []) {
      if (!shown.has(error)) progress.print(`The agent cannot connect to ${printableLine(error)}. It keeps trying …`);
      shown.add(error);
    }
    return new Pending();
  });
}

function describeUnconnected({ isBuiltIn }: Membership, hasErrors: boolean): string {
  const where = isBuiltIn ? "the cluster's log" : `\`kubectl -n ${AGENT_NAMESPACE} describe pods\` and their logs`;
  const advice = hasErrors
    ? 'check that the cluster can reach the hub, or set HTTPS_PROXY for the agent'
    : `see ${where}`;
  return `the cluster has joined, but its agent has not connected yet, and keeps trying: ${advice}`;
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
    const { membership, runs } = await join(api, token, options);
    if (runs === 'external') {
      const context = options.context === undefined ? [] : ['--context', options.context];
      const agent = commandLine('federation', ['agent', '--kubeconfig', options.kubeconfig ?? 'FILE', ...context]);
      return progress.print(`Joined as ${membership.name}. Now start its agent, and keep it running:\n\n  ${agent}`);
    }
    progress.print('Waiting for the agent to connect …');
    await waitForAgent(api, membership, progress);
    progress.print(`Joined as ${membership.name}.`);
  });
}
