/** `troupe doctor`: tests the data path, checks the security settings, and suggests a fix for each problem. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { FLEET_FILE } from '../../../schemas/fleet/machines.js';
import { commandLine, dataFlag, displayPath } from '../../../server/process/command-line.js';
import { FleetDirectory } from '../../../fleet/state/fleet-directory.js';
import { ClusterClient, MACHINE_CLIENT } from '../../../client/cluster-client.js';
import { runningCluster } from '../../../server/process/run-file.js';
import { accessFindings } from './access.js';
import { certificateFindings } from './certificates.js';
import { dependencyFindings, runtimeProgramsOf } from './dependencies.js';
import { dataPathFindings } from './data-path.js';
import { modeFinding } from './files.js';
import type { Finding, Verdict } from '../../../schemas/findings/finding.js';
import { type Flags, flagFindings } from './flags.js';
import { requestAnonymously } from './anonymous-request.js';
import { serverFindings } from './servers.js';
import { stderr, stdout } from '../../../server/process/terminal.js';
import { backupFindings } from './backups.js';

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
  const { data = defaultData, output, bus, store } = options;
  const isRemote = (options.kubeconfig ?? options.context) !== undefined;
  const fleet = isRemote ? undefined : selectFleet(options);
  const isDataPathOnly = options.dataPath === true || options.node !== undefined;
  if (isDataPathOnly && fleet)
    return report(await (await import('./fleet.js')).fleetDataPathFindings(fleet, options.node), output, '');
  if (isDataPathOnly || isRemote)
    return report(await (await import('./remote.js')).remoteFindings(options, isDataPathOnly), output, '');
  if (fleet) {
    if ((bus ?? store) !== undefined)
      throw new Error('--bus and --store do not apply: a fleet runs its own NATS and Redis');
    return report(await (await import('./fleet.js')).fleetFindings(fleet), output, '');
  }
  const directory = path.resolve(data);
  const run = runningCluster(directory);
  assertRunning(directory, run !== undefined);
  const start = startCommandFormatter(directory, run?.flags ?? {});
  const client = await ClusterClient.connect({ data: directory }, MACHINE_CLIENT);
  try {
    const anonymous = await requestAnonymously(client, '/api/v1/secrets?limit=1');
    const findings = [
      ...(await accessFindings(client, anonymous.status, start)),
      ...(run?.flags ? flagFindings(run.flags, start) : []),
      ...certificateFindings(client, anonymous.certificate, `restart the cluster to renew it: ${start()}`),
      ...fileFindings(directory),
      ...dependencyFindings(runtimeProgramsOf(directory)),
      ...serverFindings(bus ?? run?.flags?.['--bus'], store ?? run?.flags?.['--store']),
      ...(await backupFindings(client)),
      ...(await dataPathFindings(client)),
    ];
    report(findings, output, ' To change flags, stop the cluster first; its data is kept.');
    if (!run) stderr.write(separateProcessesNote);
  } finally {
    client.close();
  }
}

const defaultData = './.troupe';

/**
 * Returns this machine's fleet, unless the options or a cluster running in the default data directory select another.
 */
function selectFleet({ data, fleet, bus, store }: DoctorOptions): FleetDirectory | undefined {
  const directory = new FleetDirectory(fleet ?? FLEET_FILE);
  if (fleet !== undefined) return directory;
  if (!directory.exists) return undefined;
  if (data !== undefined) return path.resolve(data) === directory.read().data ? directory : undefined;
  return (bus ?? store) !== undefined || runningCluster(defaultData) ? undefined : directory;
}

/** These are persisted in the data directory, so a restart need not repeat them. */
const persistedFlags = ['--api', '--runtime', '--nodes'];

/** Returns a function that formats the cluster's start command with some flags added or replaced. */
function startCommandFormatter(directory: string, flags: Flags): (...args: string[]) => string {
  return (...args) => {
    const asBefore = Object.entries(flags).filter(([name]) => !persistedFlags.includes(name) && !args.includes(name));
    const flagArgs = asBefore.flatMap(([name, value]) => (value === 'true' ? [name] : [name, value]));
    return commandLine('up', [...dataFlag(directory), ...flagArgs, ...args]);
  };
}

const separateProcessesNote =
  'Hosts and gateways run as separate processes: check their --encryption-config and --audit-policy yourself, and pass --bus and --store to check NATS and Redis.\n';

/** Throws if no cluster is running. A gateway's data directory, which has a kubeconfig but no store, is accepted. */
function assertRunning(directory: string, runs: boolean): void {
  if (runs) return;
  const isStopped = existsSync(path.join(directory, 'store'));
  if (!isStopped && existsSync(path.join(directory, 'admin.kubeconfig'))) return;
  throw new Error(
    `no cluster is running in ${displayPath(directory)}; start one with: ${commandLine('up', dataFlag(directory))}`,
  );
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
