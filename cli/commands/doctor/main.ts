/** `troupe doctor`: shows the problems, tests the data path, checks the security settings, and suggests fixes. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { type FoundCluster, findCluster, type Place } from '../../../client/find-cluster.js';
import { commandLine, dataFlag, displayPath } from '../../../server/process/command-line.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { ClusterClient, MACHINE_CLIENT } from '../../../client/cluster-client.js';
import { hasOwnStore } from '../../../server/node/data-directory.js';
import { runningCluster } from '../../../server/process/run-file.js';
import { describeRunningClusters, isDefaultClusterRunning } from '../../cluster/describe-clusters.js';
import { accessFindings } from './access.js';
import { certificateFindings } from './certificates.js';
import { dependencyFindings, runtimeProgramsOf } from './dependencies.js';
import { dataPathFindings } from './data-path.js';
import { modeFinding } from './files.js';
import { bad, type Finding, type Verdict } from '../../../schemas/findings/finding.js';
import { type Flags, flagFindings } from './flags.js';
import { readStatus } from '../../../fleet/distributed/status-file.js';
import { partFindings } from './parts.js';
import { problemFindings } from './problems.js';
import { requestAnonymously } from './anonymous-request.js';
import { serverFindings } from './servers.js';
import { stderr, stdout } from '../../../server/process/terminal.js';
import { backupFindings } from './backups.js';
import { encryptionFindings } from './encryption.js';
import { snapshotFindings } from './snapshots.js';
import { findLostStoreKey } from '../../../server/lifecycle/lost-keys.js';

export interface DoctorOptions {
  readonly data?: string;
  readonly fleet?: string;
  readonly kubeconfig?: string;
  readonly context?: string;
  /** Either of these two restricts the checks to the data path. */
  readonly dataPath?: boolean;
  readonly node?: string;
  readonly output?: string;
  /** For a multi-process cluster. */
  readonly bus?: string;
  readonly store?: string;
}

/** Sets the exit code to 1 if any check is `bad`. Throws if no cluster is running. */
export async function runDoctor(options: DoctorOptions): Promise<void> {
  const { output, bus, store } = options;
  const isDataPathOnly = options.dataPath === true || options.node !== undefined;
  const hasServers = (bus ?? store) !== undefined;
  const { data: directory, fleet: file = options.fleet } = findDoctorsCluster(options, isDataPathOnly) ?? {};
  const fleet = file === undefined ? undefined : new FleetDirectory(file);
  if (isDataPathOnly && fleet)
    return report(await (await import('./fleet.js')).fleetDataPathFindings(fleet, options.node), output, '');
  if (fleet) {
    if (hasServers) throw new Error('--bus and --store do not apply: a fleet runs its own NATS and Redis');
    return report(await (await import('./fleet.js')).fleetFindings(fleet), output, '');
  }
  if (directory === undefined && hasServers)
    throw new Error('--bus and --store need the data directory of the cluster or of a gateway: add --data DIR');
  if (directory === undefined || isDataPathOnly)
    return report(await (await import('./remote.js')).remoteFindings(options, isDataPathOnly), output, '');
  const run = runningCluster(directory);
  assertRunning(directory, run !== undefined);
  const start = startCommandFormatter(directory, run?.flags ?? {});
  const distributed = readStatus(directory);
  const client = await ClusterClient.connect({ data: directory }, MACHINE_CLIENT);
  try {
    const anonymous = await requestAnonymously(client, '/api/v1/secrets?limit=1');
    const findings = [
      ...(await accessFindings(client, anonymous.status, start)),
      ...(await encryptionFindings(client)),
      ...(run?.flags ? flagFindings(run.flags, start) : []),
      ...certificateFindings(client, anonymous.certificate, `restart the cluster to renew it: ${start()}`),
      ...fileFindings(directory),
      ...(await storeKeyFindings(directory)),
      ...dependencyFindings(runtimeProgramsOf(directory)),
      ...serverFindings(bus ?? run?.flags?.['--bus'], store ?? run?.flags?.['--store']),
      ...(distributed ? partFindings(distributed) : await backupFindings(client)),
      ...snapshotFindings(directory, dataFlag(directory)),
      ...(await dataPathFindings(client)),
      ...(await problemFindings(client)),
    ];
    report(findings, output, ' To change flags, stop the cluster first; its data is kept.');
    if (!run) stderr.write(separateProcessesNote);
  } finally {
    client.close();
  }
}

/** Undefined if a flag names the fleet file, or asks for the checks that need only the API. */
function findDoctorsCluster(options: DoctorOptions, isDataPathOnly: boolean): FoundCluster | undefined {
  if ((options.kubeconfig ?? options.context ?? options.fleet) !== undefined) return undefined;
  const skipsFleet = (options.bus ?? options.store) !== undefined || isDefaultClusterRunning();
  const first: Place[] = skipsFleet ? [] : ['fleet'];
  return findCluster(options, isDataPathOnly ? first : [...first, 'workingDirectory']);
}

/** These are persisted in the data directory, so a restart need not repeat them. */
const persistedFlags = ['--api', '--runtime', '--hosts', '--nodes'];

/** Returns a function that formats the cluster's start command with some flags added or replaced. */
function startCommandFormatter(directory: string, flags: Flags): (...args: string[]) => string {
  return (...args) => {
    const asBefore = Object.entries(flags).filter(([name]) => !persistedFlags.includes(name) && !args.includes(name));
    const flagArgs = asBefore.flatMap(([name, value]) => (value === 'true' ? [name] : [name, value]));
    return commandLine('up', [...dataFlag(directory), ...flagArgs, ...args]);
  };
}

const separateProcessesNote =
  'Hosts and gateways run as separate processes: check their --audit-policy yourself, and pass --bus and --store to check NATS and Redis.\n';

/** Throws if no cluster is running. A gateway's data directory, which has a kubeconfig but no store, is accepted. */
function assertRunning(directory: string, runs: boolean): void {
  if (runs) return;
  const isStopped = hasOwnStore(directory);
  if (!isStopped && existsSync(path.join(directory, 'admin.kubeconfig'))) return;
  const running = describeRunningClusters();
  throw new Error(
    `no cluster is running in ${displayPath(directory)}${running ? ` (${running})` : ''}; start one with: ${commandLine('up', dataFlag(directory))}`,
  );
}

async function storeKeyFindings(directory: string): Promise<Finding[]> {
  const cause = await findLostStoreKey(directory);
  return cause === undefined
    ? []
    : [bad('store key', cause, 'fix that, or put a copy there, before the cluster stops')];
}

/** Checks only the directory and the kubeconfig: a user who cannot enter the directory can read nothing in it. */
function fileFindings(directory: string): Finding[] {
  const found = [
    modeFinding('data folder', directory),
    modeFinding('kubeconfig', path.join(directory, 'admin.kubeconfig')),
  ];
  return found.filter((finding) => finding !== undefined);
}

function report(findings: readonly Finding[], output: string | undefined, advice: string): void {
  if (findings.some(({ verdict }) => verdict === 'bad')) process.exitCode = 1;
  if (output === 'json') {
    stdout.json(findings);
    return;
  }
  for (const { verdict, about, says, mend } of findings)
    stdout.line(`${verdict.padEnd(4)}  ${about}: ${says}${mend ? `. Fix: ${mend}` : ''}`);
  const count = (wanted: Verdict) => findings.filter(({ verdict }) => verdict === wanted).length;
  stdout.write(`\n${count('bad')} bad, ${count('look')} to review, ${count('ok')} ok.${advice}\n`);
}
