/** What `init` and `join` are going to do here: looked at before anything is touched, and shown in one summary. */
import { existsSync } from 'node:fs';
import { createServer } from 'node:net';
import { freemem } from 'node:os';
import { once } from 'node:events';
import { isMachineName } from '../../schemas/fleet/machine-record.js';
import type { Fleet, FleetPorts } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';
import { enginePrograms, onPath } from '../../server/node/docker-engine.js';
import { userExists } from '../upgrade/launcher.js';
import { dataDirectoryProblem, entriesIn, mountOf } from './machine-directories.js';
import { type Made, readMade } from './made-list.js';
import { programUsers } from '../supervisor/programs.js';
import { sharedAddressProblems } from './shared-addresses.js';

export const unitFile = '/etc/systemd/system/troupe-machine.service';
export const hasSystemd = (): boolean => existsSync('/run/systemd/system');

export interface PlanOptions {
  /** The cluster, if it begins on this machine. */
  readonly newFleet?: Fleet;
  /** The fleet's file, and its folder. */
  readonly fleet: string;
  readonly folder: string;
  readonly data: string;
  readonly ports: FleetPorts;
  readonly isControl: boolean;
  /** There may be keepers one day. */
  readonly hasVoter: boolean;
  readonly runtime: string;
  readonly name: string;
}

/** By Debian's package: a program in it that shows that it is there. */
const packagesOf = {
  control: { 'redis-server': 'redis-server', 'nats-server': 'nats-server' },
  voter: { 'etcd-server': 'etcd' },
  docker: enginePrograms,
};
const memoryMinBytes = 500_000_000;

export interface MachinePlan {
  readonly made: Made;
  /** Each one line, with its remedy. */
  readonly problems: readonly string[];
  /** Port numbers by what they are for. */
  readonly ports: Readonly<Record<string, number>>;
}

/** Debian's packages that the machine lacks. `has` says whether a program is there. */
export function missingPackages(
  { isControl, hasVoter, runtime }: Pick<PlanOptions, 'isControl' | 'hasVoter' | 'runtime'>,
  has: (program: string) => boolean,
): readonly string[] {
  const wanted = {
    ...(isControl ? packagesOf.control : {}),
    ...(isControl && hasVoter ? packagesOf.voter : {}),
    ...(runtime === 'docker' ? packagesOf.docker : {}),
  };
  // Pods run without these, so a machine that is no Debian isn't refused for the lack of them.
  const isSpared = (program: string) => ['busybox', 'ipvsadm'].includes(program) && !has('apt-get');
  return Object.entries(wanted).flatMap(([name, program]) => (has(program) || isSpared(program) ? [] : [name]));
}

export async function planMachine(options: PlanOptions): Promise<MachinePlan> {
  const { folder, data, isControl, newFleet } = options;
  const packages = missingPackages(options, onPath);
  const users = isControl ? Object.values(programUsers).filter((name) => !userExists(name)) : [];
  const units = hasSystemd() ? [unitFile] : [];
  const ports = isControl ? portsOf(options.ports) : {};
  const earlier = readMade(folder)?.folders ?? [];
  const existing = [folder, data].filter((one) => existsSync(one) && !earlier.includes(one));
  const addressProblems = newFleet ? await sharedAddressProblems(newFleet, newFleet.controlMachines[0]!.address) : [];
  return {
    made: { packages, users, units, folders: [folder, data], existing, mounts: { [data]: mountOf(data).point } },
    ports,
    problems: [...problemsOf(options, packages), ...addressProblems, ...(await takenPorts(ports))],
  };
}

const portsOf = ({ api, join, nats, redis }: FleetPorts) => ({
  'Kubernetes API': api,
  joining: join,
  NATS: nats,
  Redis: redis,
});

function problemsOf(
  { fleet, folder, data, name, isControl }: PlanOptions,
  packages: readonly string[],
): readonly string[] {
  const reset = commandLine('reset');
  return [
    process.platform === 'linux' && process.getuid?.() === 0
      ? undefined
      : 'only root on Linux can do this: run the command with sudo',
    // Without the file an earlier try was not let in, or never heard that it was: the next one has the same keys.
    existsSync(fleet)
      ? `this machine belongs to a cluster already: \`${reset}\` takes it out`
      : !readMade(folder) && entriesIn(folder).length > 0
        ? `${folder} has files of something else: --fleet /etc/NAME/fleet.json takes another folder`
        : undefined,
    dataDirectoryProblem(data, isControl),
    isMachineName(name)
      ? undefined
      : `${JSON.stringify(name)} is no name for a machine: --name m1 gives it one of lower-case letters, digits and dashes`,
    onPath('setpriv') ? undefined : 'setpriv is missing: apt-get install util-linux',
    packages.length > 0 && !onPath('apt-get')
      ? `${packages.join(', ')} are missing, and this is no Debian that could install them: install them by your own means`
      : undefined,
    freemem() < memoryMinBytes
      ? 'less than 500 MB of memory are free: stop something, or take another machine'
      : undefined,
  ].flatMap((problem) => problem ?? []);
}

async function takenPorts(ports: Readonly<Record<string, number>>): Promise<readonly string[]> {
  const taken: string[] = [];
  for (const [what, port] of Object.entries(ports)) {
    const server = createServer().listen(port);
    const isFree = await once(server, 'listening').then(
      () => true,
      () => false,
    );
    server.close();
    if (!isFree) taken.push(`port ${port} (${what}) is in use: \`ss -ltnp sport = :${port}\` shows by what`);
  }
  return taken;
}

export function summaryOf({ made, ports }: MachinePlan): string {
  const rows: readonly (readonly [string, readonly string[]])[] = [
    ['packages', made.packages],
    ['users', made.users],
    ['folders', made.folders],
    ['units', made.units],
    ['ports', Object.entries(ports).map(([what, port]) => `${port} (${what})`)],
  ];
  return rows
    .filter(([, values]) => values.length > 0)
    .map(([what, values]) => `  ${what.padEnd(10)}${values.join(', ')}`)
    .join('\n');
}
