/** Connects the repairer to this machine's processes, files and peers. */
import { type Fleet, hasFailoverManagers } from '../../schemas/fleet/machines.js';
import type { MemberHealth } from '../../schemas/fleet/member-health.js';
import type { ProcessContext } from '../../server/process/process-ports.js';
import type { OwnHealth } from '../health/own-health.js';
import { queryNode } from '../health/query-member-health.js';
import { surveyStore } from '../store/store-survey.js';
import type { FleetDirectory } from '../state/fleet-directory.js';
import { describeLostAddress } from '../state/own-address.js';
import { renewEtcdMember } from '../store/etcd-members.js';
import { MemberRepairer, type PeerState } from './member-repairer.js';
import { isStoreElsewhere } from './next-repair.js';
import { endsInZeros, setDataAside, trimZeros } from './server-data.js';

export interface RepairedMachine {
  readonly directory: FleetDirectory;
  readonly fleet: () => Fleet;
  readonly health: OwnHealth;
  readonly exitsOf: (name: string) => number;
  /** Kills the process, runs `work`, and starts it again. */
  readonly whileHalted: (name: string, work: () => Promise<void> | void) => Promise<void>;
  /** Makes etcd join its cluster at a start without files, instead of creating one. */
  readonly joinVoters: () => void;
  readonly context: ProcessContext;
}

/** Resolves when the signal aborts. */
export function runRepairer(machine: RepairedMachine, signal: AbortSignal): Promise<void> {
  const { health, exitsOf, whileHalted, context } = machine;
  return new MemberRepairer({
    // Without its address, the node cannot reach its own servers, and `troupe change-address` needs their files.
    measure: async () => (describeLostAddress(machine.fleet()) === undefined ? health.measure() : undefined),
    lastWorkedMs: (name) => health.lastWorkedMs(name),
    askPeers: () => askPeers(machine),
    exitsOf,
    trimLog: (name) => trimLog(name, machine),
    repair: (name, repair) => whileHalted(name, () => (repair === 'recopy' ? recopy(name, machine) : undefined)),
    clock: context.clock,
    print: (line) => context.progress.print(line),
  }).run(signal);
}

async function askPeers({ directory, fleet: current, context }: RepairedMachine): Promise<PeerState> {
  const fleet = current();
  if (!hasFailoverManagers(fleet)) return { areOthersHealthy: false, isStoreElsewhere: false };
  const others = fleet.controlMachines.filter(({ name }) => name !== fleet.machine);
  const [survey, ...records] = await Promise.all([
    surveyStore(directory),
    ...others.map((node) => queryNode(node, fleet, directory, context.clock)),
  ]);
  return {
    areOthersHealthy: records.every(hasWorkingServers),
    isStoreElsewhere: isStoreElsewhere(survey, fleet.machine),
  };
}

const hasWorkingServers = (record: MemberHealth | undefined): boolean =>
  ['redis', 'nats', 'voter', 'keeper'].every((name) => record?.parts[name]?.isWorking);

async function trimLog(name: string, { fleet, whileHalted, context }: RepairedMachine): Promise<boolean> {
  const { data } = fleet();
  if (name !== 'redis' || !endsInZeros(data)) return false;
  await whileHalted(name, () =>
    context.progress.print(`Repairing Redis: removed ${trimZeros(data)} zero bytes from the end of its log.`),
  );
  return true;
}

/** An etcd member that has lost its files must not vote again, so it returns as a new one. */
async function recopy(name: string, { directory, fleet, joinVoters, context }: RepairedMachine): Promise<void> {
  const { clock, progress } = context;
  if (name === 'voter') {
    await renewEtcdMember({ directory, fleet, clock });
    joinVoters();
  }
  const aside = setDataAside(fleet().data, name, clock.now());
  if (aside !== undefined) progress.print(`Its old files are in ${aside}.`);
}
