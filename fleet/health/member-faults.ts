/** Lists what does not work, from the health records of the voting nodes. Pure. */
import { CLOCK_OFFSET_MAX_MS, describeClockOffset } from '../../schemas/clock-offset.js';
import type { Fault } from '../../schemas/fleet/fleet-health.js';
import { type Fleet, hasFailoverManagers } from '../../schemas/fleet/machines.js';
import { type MemberHealth, partTitle } from '../../schemas/fleet/member-health.js';

const MiB = 1_048_576;
/** etcd allocates its log in files of 64 MB, one ahead, and exits if that fails. */
const FREE_DISK_BYTES_MIN = 128 * MiB;

export type MemberRecords = ReadonlyMap<string, MemberHealth | undefined>;

const waitOrReadLog = (machine: string): string =>
  `${machine} repairs most faults within two minutes. If this one lasts, read the log there (journalctl -u troupe-machine, or run.log in the data directory)`;

/** The faults of one node, including those that show only in the other nodes' records. */
export function findMemberFaults(machine: string, fleet: Fleet, records: MemberRecords): Fault[] {
  const record = records.get(machine);
  if (!record) {
    const fix = `start ${machine}, or replace it with \`troupe machines replace ${machine}\``;
    return [{ machine, part: 'machine', message: `${machine} is not responding`, fix }];
  }
  const others = [...records.values()].flatMap((other) => (other && other !== record ? other : []));
  const local = findLocalFaults(record);
  const mayVote = hasFailoverManagers(fleet) && record.parts['redis']?.isWorking && record.parts['voter']?.isWorking;
  const standing = mayVote ? describeStanding(record, records) : undefined;
  const message = `Redis on ${machine} ${standing}`;
  return [
    ...local,
    ...(standing === undefined ? [] : [{ machine, part: 'redis', message, fix: waitOrReadLog(machine) }]),
    ...findClockFault(record, others),
  ];
}

export const isDiskFull = ({ freeDiskBytes }: Pick<MemberHealth, 'freeDiskBytes'>): boolean =>
  freeDiskBytes < FREE_DISK_BYTES_MIN;

/** The faults that a node's own record shows. A full disk comes first, because it explains the others. */
export function findLocalFaults({ machine, parts, freeDiskBytes }: MemberHealth): Fault[] {
  const broken = Object.entries(parts).filter(([, { isWorking }]) => !isWorking);
  const faults = broken.map(([part, { reason, isCatchingUp }]) => ({
    machine,
    part,
    message: `${partTitle(part)} on ${machine} ${reason}`,
    isCatchingUp,
    fix: isCatchingUp ? `wait until ${machine} has caught up` : waitOrReadLog(machine),
  }));
  if (!isDiskFull({ freeDiskBytes })) return faults;
  const message = `the disk of ${machine} has only ${Math.floor(freeDiskBytes / MiB)} MiB free`;
  return [{ machine, part: 'disk', message, fix: `free disk space on ${machine}` }, ...faults];
}

/** Why a Redis that works by its own account could not take part in a failover. */
function describeStanding({ machine, replication, agreement }: MemberHealth, all: MemberRecords): string | undefined {
  if (agreement?.primary === undefined) return 'waits for the election of a primary';
  const { primary, term, members } = agreement;
  if (replication?.primary !== primary || replication.term !== term) return `is not in step with the elected primary`;
  if (!members.includes(machine)) return 'does not count in elections yet';
  const confirmed = all.get(primary)?.replication?.replicas;
  const isConfirmed = machine === primary || confirmed === undefined || confirmed.includes(machine);
  return isConfirmed ? undefined : `does not confirm the writes of ${primary}`;
}

/** A clock is at fault if it agrees with no other. Of two that differ, both are. */
function findClockFault({ machine, clockOffsetMs = 0 }: MemberHealth, others: readonly MemberHealth[]): Fault[] {
  const offsetsMs = others.map((other) => clockOffsetMs - (other.clockOffsetMs ?? 0));
  const [offsetMs] = offsetsMs;
  if (offsetMs === undefined || offsetsMs.some((each) => Math.abs(each) <= CLOCK_OFFSET_MAX_MS)) return [];
  const message = `the clock of ${machine} is ${describeClockOffset(offsetMs)} that of ${others[0]!.machine}`;
  return [{ machine, part: 'clock', message, fix: `synchronize the clock of ${machine} (timedatectl set-ntp true)` }];
}

/** The missing connections among these nodes, where both NATS servers work. */
export function findLinkFaults(names: readonly string[], records: MemberRecords): Fault[] {
  const working = names.flatMap((name) => (records.get(name)?.parts['nats']?.isWorking ? records.get(name)! : []));
  const reaches = (from: MemberHealth, to: MemberHealth): boolean => from.routes.includes(to.machine);
  const pairs = working.flatMap((one, index) => working.slice(index + 1).map((other) => [one, other] as const));
  return pairs
    .filter(([one, other]) => !reaches(one, other) || !reaches(other, one))
    .map(([one, other]) => ({
      machine: one.machine,
      part: 'network',
      message: `${one.machine} and ${other.machine} cannot reach each other`,
      fix: `check the network and the firewalls between ${one.machine} and ${other.machine}`,
    }));
}

/** One fault for each added store server that fails for one of these nodes. */
export function findServerFaults(names: readonly string[], records: MemberRecords, onlyWithData: boolean): Fault[] {
  const servers = names.flatMap((name) => records.get(name)?.addedServers ?? []);
  const broken = servers.filter(({ isWorking, holdsData }) => !isWorking && (holdsData || !onlyWithData));
  return [...new Map(broken.map((server) => [server.name, server])).values()].map(({ name, reason }) => ({
    part: `store/${name}`,
    message: `the store server ${name} ${reason}`,
    fix: 'start or repair that server; `troupe store list` shows its address and its types',
  }));
}
