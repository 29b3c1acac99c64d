/**
 * Plans what `init`, `join` and `restore` will do on this machine, and runs the preflight checks before anything
 * changes.
 */
import { existsSync } from 'node:fs';
import { freemem } from 'node:os';
import { isMachineName } from '../../schemas/fleet/machine-record.js';
import type { Fleet, FleetPorts } from '../../schemas/fleet/machines.js';
import { commandLine } from '../../server/process/command-line.js';
import { engineExecutables, onPath } from '../../server/node/docker-engine.js';
import { userExists } from '../supervisor/launcher.js';
import { dataDirectoryProblem, entriesIn, mountOf } from '../../server/process/machine-directories.js';
import { type InstallManifest, readInstallManifest } from '../state/install-manifest.js';
import { findPortConflicts } from '../state/port-conflicts.js';
import { serviceUsers } from '../supervisor/process-specs.js';
import { sharedAddressProblems } from './shared-addresses.js';

export const unitFile = '/etc/systemd/system/troupe-machine.service';
export const hasSystemd = (): boolean => existsSync('/run/systemd/system');

export interface PlanOptions {
  /** Set if the cluster is being created on this machine. */
  readonly newFleet?: Fleet;
  /** Path of the fleet file. `directory` is its directory. */
  readonly fleet: string;
  readonly directory: string;
  readonly data: string;
  readonly ports: FleetPorts;
  readonly isControl: boolean;
  /** A non-voting control-plane node needs no servers. `isControl` is then false. */
  readonly isNonVoting?: boolean | undefined;
  /** Whether the machine needs etcd, because the cluster is or may become highly available. */
  readonly hasVoter: boolean;
  readonly runtime: string;
  readonly name: string;
}

/** For each Debian package, an executable whose presence shows that it is installed. */
const packagesOf = {
  control: { 'redis-server': 'redis-server', 'nats-server': 'nats-server' },
  voter: { 'etcd-server': 'etcd' },
  docker: engineExecutables,
};
const memoryMinBytes = 500_000_000;

export interface MachinePlan {
  readonly manifest: InstallManifest;
  /** One line each, including the fix. */
  readonly problems: readonly string[];
  /** Port numbers by purpose. */
  readonly ports: Readonly<Record<string, number>>;
}

/** The Debian packages that must be installed. `has` checks whether an executable exists. */
export function missingPackages(
  { isControl, hasVoter, runtime }: Pick<PlanOptions, 'isControl' | 'hasVoter' | 'runtime'>,
  has: (executable: string) => boolean,
): readonly string[] {
  const wanted = {
    ...(isControl ? packagesOf.control : {}),
    ...(isControl && hasVoter ? packagesOf.voter : {}),
    ...(runtime === 'docker' ? packagesOf.docker : {}),
  };
  // Pods can run without these, so their absence does not block a machine that has no apt-get.
  const isOptional = (executable: string) => ['busybox', 'ipvsadm'].includes(executable) && !has('apt-get');
  return Object.entries(wanted).flatMap(([name, executable]) =>
    has(executable) || isOptional(executable) ? [] : [name],
  );
}

export async function planMachine(options: PlanOptions): Promise<MachinePlan> {
  const { directory, data, isControl, isNonVoting, newFleet } = options;
  const packages = missingPackages(options, onPath);
  const needed = isControl ? Object.values(serviceUsers) : isNonVoting ? [serviceUsers.host, serviceUsers.gateway] : [];
  const users = needed.filter((name) => !userExists(name));
  const units = hasSystemd() ? [unitFile] : [];
  const ports = isControl ? portsOf(options.ports) : isNonVoting ? nonVotingPortsOf(options.ports) : {};
  const earlier = readInstallManifest(directory)?.folders ?? [];
  const existing = [directory, data].filter((candidate) => existsSync(candidate) && !earlier.includes(candidate));
  const addressProblems = newFleet ? await sharedAddressProblems(newFleet, newFleet.controlMachines[0]!.address) : [];
  return {
    manifest: { packages, users, units, folders: [directory, data], existing, mounts: { [data]: mountOf(data).point } },
    ports,
    problems: [...findProblems(options, packages), ...addressProblems, ...(await findPortConflicts(ports))],
  };
}

const portsOf = ({ api, join, nats, redis }: FleetPorts) => ({
  'Kubernetes API': api,
  joining: join,
  NATS: nats,
  Redis: redis,
});

const nonVotingPortsOf = ({ api, join }: FleetPorts) => ({ 'Kubernetes API': api, settings: join });

function findProblems(
  { fleet, directory, data, name, isControl, isNonVoting = false }: PlanOptions,
  packages: readonly string[],
): readonly string[] {
  const reset = commandLine('reset');
  return [
    process.platform === 'linux' && process.getuid?.() === 0
      ? undefined
      : 'this command requires root on Linux: run it with sudo',
    // Without the fleet file, an earlier attempt was rejected or interrupted. The next attempt reuses its keys.
    existsSync(fleet)
      ? `this machine already belongs to a cluster: run \`${reset}\` to leave it`
      : !readInstallManifest(directory) && entriesIn(directory).length > 0
        ? `${directory} contains files that Troupe did not create: choose another directory with --fleet /etc/NAME/fleet.json`
        : undefined,
    dataDirectoryProblem(data, isControl || isNonVoting),
    isMachineName(name)
      ? undefined
      : `${JSON.stringify(name)} is not a valid machine name: use --name with lowercase letters, digits and dashes, such as m1`,
    onPath('setpriv') ? undefined : 'setpriv is missing: apt-get install util-linux',
    packages.length > 0 && !onPath('apt-get')
      ? `required packages are missing, and apt-get is not available: install ${packages.join(', ')} manually`
      : undefined,
    freemem() < memoryMinBytes
      ? 'less than 500 MB of memory is free: stop other processes, or use a larger machine'
      : undefined,
  ].flatMap((problem) => problem ?? []);
}

export function formatPlan({ manifest, ports }: MachinePlan): string {
  const rows: readonly (readonly [string, readonly string[]])[] = [
    ['packages', manifest.packages],
    ['users', manifest.users],
    ['paths', manifest.folders],
    ['units', manifest.units],
    ['ports', Object.entries(ports).map(([what, port]) => `${port} (${what})`)],
  ];
  return rows
    .filter(([, values]) => values.length > 0)
    .map(([what, values]) => `  ${what.padEnd(10)}${values.join(', ')}`)
    .join('\n');
}
