/** Decides which control-plane nodes may be lost. Every command, problem and page uses this one answer. Pure. */
import { type Fault, type FleetHealth, type Loss, SAFE, storeServerLoss } from '../../schemas/fleet/fleet-health.js';
import { type Fleet, hasFailoverManagers } from '../../schemas/fleet/machines.js';
import { findLinkFaults, findMemberFaults, findServerFaults, type MemberRecords } from './member-faults.js';

export function judgeFleet(fleet: Fleet, records: MemberRecords): FleetHealth {
  const names = fleet.controlMachines.map(({ name }) => name);
  const lists = [...records.values()].flatMap((record) => (record?.addedServers ? [record.addedServers] : []));
  const addresses = lists.flat().flatMap((server) => server.addresses.map((address) => [address, server.name]));
  return {
    faults: [
      ...names.flatMap((name) => findMemberFaults(name, fleet, records)),
      ...findLinkFaults(names, records),
      ...findServerFaults(names, records, false),
    ],
    voters: Object.fromEntries(names.map((name) => [name, judgeLoss(name, fleet, records)])),
    storeAddresses: lists.length > 0 ? Object.fromEntries(addresses) : undefined,
  };
}

function judgeLoss(name: string, fleet: Fleet, records: MemberRecords): Loss {
  const ofSurvivors = judgeSurvivors(name, fleet, records);
  const server = findHostedServer(name, fleet, records);
  if (server === undefined) return ofSurvivors;
  const ofServer = storeServerLoss(server);
  return { ...ofServer, reasons: [...ofServer.reasons, ...ofSurvivors.reasons] };
}

/**
 * Whether the other nodes could carry the control plane without this one. The node's own faults do not count, so a
 * broken node can be taken out of service.
 */
export function judgeSurvivors(name: string, fleet: Fleet, records: MemberRecords): Loss {
  const names = fleet.controlMachines.map((node) => node.name);
  const hasFailover = hasFailoverManagers(fleet);
  if (!hasFailover && name === names[0])
    return {
      verdict: 'unsafe',
      reasons: ['it runs the only Redis primary'],
      fix: 'see docs/install/multi-node.md#set-up-high-availability',
    };
  const survivors = hasFailover ? names.filter((other) => other !== name) : names.slice(0, 1);
  const faults = [
    ...survivors.flatMap((survivor) => findMemberFaults(survivor, fleet, records)),
    ...findDrainedNodes(survivors, fleet),
    ...findLinkFaults(survivors, records),
    ...findServerFaults(survivors, records, true),
  ].filter(({ part }) => hasFailover || part !== 'clock');
  if (faults.length === 0) return SAFE;
  const verdict = faults.every((fault) => isInDoubt(fault, records)) ? 'unknown' : 'unsafe';
  return { verdict, reasons: faults.map(({ message }) => message), fix: faults[0]!.fix };
}

/** A drained node may be switched off at any moment. */
const findDrainedNodes = (names: readonly string[], { controlMachines }: Fleet): Fault[] =>
  controlMachines
    .filter(({ name, isLeaving }) => isLeaving && names.includes(name))
    .map(({ name: machine }) => ({
      machine,
      part: 'drain',
      message: `${machine} is drained`,
      fix: `run \`troupe machines uncordon ${machine}\` when it is back`,
    }));

/** A node that does not respond may still work, unless another node's NATS server misses it too. */
function isInDoubt({ part, machine = '' }: Fault, records: MemberRecords): boolean {
  const witnesses = [...records.values()].flatMap((record) => (record?.parts['nats']?.isAnswering ? record : []));
  return part === 'machine' && witnesses.every(({ routes }) => routes.includes(machine));
}

function findHostedServer(name: string, fleet: Fleet, records: MemberRecords): string | undefined {
  const address = fleet.controlMachines.find((node) => node.name === name)?.address ?? '';
  const all = [...records.values()].flatMap((record) => record?.addedServers ?? []);
  const local = records.get(name)?.addedServers?.find(({ isLocal }) => isLocal);
  return (local ?? all.find(({ addresses }) => addresses.includes(address)))?.name;
}
