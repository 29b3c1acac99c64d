/** Evaluates what control-plane nodes report about the cluster, and updates this machine's configuration from it. */
import { isValidAt, validityOf } from '../../gateway/access/certificate-lifetime.js';
import {
  type ControlPlaneNode,
  type Fleet,
  formatOf,
  isSameMachine,
  localControlPlaneNode,
} from '../../schemas/fleet/machines.js';
import { fetchFleetFacts } from '../join/join-client.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import type { FleetFacts } from '../join/join-messages.js';
import { joinAddresses } from '../state/join-addresses.js';
import { hostIn } from '../state/url-host.js';

/** Stores on a worker what an authenticated control-plane node has reported. Returns whether anything changed. */
export function applyFleetFacts(directory: FleetDirectory, facts: FleetFacts, nowMs = Date.now()): boolean {
  const fleet = directory.read();
  const { controlMachines, storeAddress, storePort, apiAddress, era, revision } = facts.fleet;
  const reported: Fleet = { ...fleet, controlMachines, storeAddress, storePort, apiAddress, era, revision };
  const next: Fleet = { ...reported, format: formatOf(reported) };
  // A worker that uses public endpoints keeps the last ones when all are closed, in case one is opened again.
  const isChanged = joinAddresses(next).length > 0 && JSON.stringify(next) !== JSON.stringify(fleet);
  if (isChanged) directory.write(next);
  return applyCaCertificate(directory, facts, nowMs) || isChanged;
}

/**
 * Stores the reported CA certificate if it is valid and the stored one is not, or expires earlier. Each control-plane
 * node renews its own copy with the same key, so a mere difference is no reason to restart the agent.
 */
export function applyCaCertificate(directory: FleetDirectory, { authorityPem }: FleetFacts, nowMs: number): boolean {
  const [ours, theirs] = [validityOf(directory.secret('ca')), validityOf(authorityPem)];
  const isBetter = isValidAt(theirs, nowMs) && (!isValidAt(ours, nowMs) || theirs.notAfterMs > ours.notAfterMs);
  if (isBetter) directory.writeSecret('ca', authorityPem);
  return isBetter;
}

/** Whether a control-plane node's report may be older than what a worker has. A tie goes to the first such node. */
export function isOutdated(theirs: Fleet, ours: Fleet): boolean {
  const difference = eraOf(theirs) - eraOf(ours) || (theirs.revision ?? 0) - (ours.revision ?? 0);
  return difference < 0 || (difference === 0 && theirs.machine !== ours.controlMachines[0]?.name);
}

export const eraOf = ({ era = 0 }: Pick<Fleet, 'era'>): number => era;

/**
 * Returns the fleet configuration of each other control-plane node that responds. `onResponse` is called after each
 * response, because requests to nodes that are off take long to time out.
 */
export async function queryPeers(
  fleet: Fleet,
  ca: string,
  onResponse: (answers: ReadonlyMap<string, Fleet>) => void = () => {},
): Promise<ReadonlyMap<string, Fleet>> {
  const others = fleet.controlMachines.filter(({ name }) => name !== fleet.machine);
  const answers = new Map<string, Fleet>();
  const query = async ({ name, address }: ControlPlaneNode) => {
    const facts = await fetchFleetFacts(`${hostIn(address)}:${fleet.ports.join}`, ca).catch(() => undefined);
    if (facts) onResponse(answers.set(name, facts.fleet));
  };
  await Promise.all(others.map(query));
  return answers;
}

/**
 * Returns the name of a peer whose report shows that this node is no longer a member, if any. One peer of the same era
 * is not enough, because it may not have seen this node join yet, unless it knows a newer node with the same name.
 */
export function findExcludingPeer(fleet: Fleet, others: ReadonlyMap<string, Fleet>): string | undefined {
  const own = localControlPlaneNode(fleet);
  if (!own) return undefined;
  const later = [...others].find(([, theirs]) => eraOf(theirs) > eraOf(fleet));
  const without = [...others].filter(
    ([, theirs]) => eraOf(theirs) === eraOf(fleet) && !theirs.controlMachines.some((member) => isSameNode(own, member)),
  );
  const withSuccessor = without.find(([, theirs]) => theirs.controlMachines.some((member) => succeeds(member, own)));
  return (later ?? withSuccessor ?? without[1])?.[0];
}

/** A node's join time stays the same when its address changes. */
const isSameNode = (own: ControlPlaneNode, other: ControlPlaneNode): boolean =>
  isSameMachine(own, other) || (own.name === other.name && own.since !== undefined && own.since === other.since);

const succeeds = (node: ControlPlaneNode, other: ControlPlaneNode): boolean =>
  node.name === other.name && node.since !== undefined && other.since !== undefined && node.since > other.since;
