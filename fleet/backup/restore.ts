/** `troupe restore FILE`: makes this machine the first control-plane node of the cluster in a backup. */
import { execFile } from 'node:child_process';
import { createReadStream, createWriteStream, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { flushTreeSync } from '../../runtime/process/atomic-file.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { makeFolder } from '../../runtime/process/make-folder.js';
import { SystemRandom } from '../../runtime/process/random.js';
import type { Fleet } from '../../schemas/fleet/machines.js';
import { UNSAID_FORMAT, whyOtherFormat } from '../../schemas/release.js';
import { commandLine } from '../../server/process/command-line.js';
import { prepareMachine, startMachine } from '../install/begin-machine.js';
import { keepCertificates } from '../state/fleet-authority.js';
import { FleetFolder } from '../state/fleet-folder.js';
import { eraOf } from '../supervisor/fleet-news.js';
import { type BeginOptions, firstToken, fleetOf, recordSettings, refuse } from '../install/init.js';
import { emptyDirectory } from '../install/machine-directories.js';
import { planMachine, summaryOf } from '../install/machine-plan.js';
import { ownProcesses } from '../state/own-keys.js';
import { programUsers } from '../supervisor/programs.js';
import { Progress } from '../../server/process/progress.js';
import { type Backup, type BackupFacts, checkedBackup, keptSecrets } from './backup-file.js';

const run = promisify(execFile);

export interface RestoreOptions extends BeginOptions {
  readonly storeAddress?: string;
  readonly apiAddress?: string;
}

/** Changes nothing until the file has been verified. */
export async function restore(name: string, options: RestoreOptions): Promise<void> {
  const progress = new Progress();
  const file = path.resolve(name);
  const backup = await progress.step(`Reading ${file}`, () => checkedBackup(file));
  const { facts } = backup;
  const why = whyOtherFormat(facts.format ?? UNSAID_FORMAT);
  if (why !== undefined) throw new Error(`the cluster in ${file} ${why}`);
  const fleet = fleetAfter(facts, options);
  const folder = new FleetFolder(options.fleet);
  const plan = await planMachine({
    ...options,
    ...fleet,
    newFleet: fleet,
    folder: folder.folder,
    name: fleet.machine,
    isControl: true,
    hasVoter: fleet.storeAddress !== undefined,
  });
  refuse(plan.problems);
  progress.say(
    `Restoring cluster ${fleet.cluster} as of ${facts.made}, with ${fleet.machine} as its first control-plane node:\n${summaryOf(plan)}`,
  );
  if (options.dryRun) return progress.say('No changes were made (--dry-run).');
  await prepareMachine(plan, folder.folder, progress);
  await progress.step('Restoring the store', () => writeStore(file, backup, fleet));
  writeFolder(folder, facts, fleet, options.runtime);
  await startMachine({ ...options, progress }, true);
  const ports = { clock: new SystemClock(), random: new SystemRandom() };
  process.stdout.write(farewell(facts, folder, fleet, await firstToken(folder, fleet, ports)));
}

/** The restored fleet gets a new ID, so that etcd members on the old machines cannot interfere. */
function fleetAfter({ fleet: before }: BackupFacts, options: RestoreOptions): Fleet {
  const shared = {
    storeAddress: options.storeAddress ?? before.storeAddress?.address,
    apiAddress: options.apiAddress ?? before.apiAddress?.address,
  };
  const fleet = fleetOf({ ...options, ...shared, cluster: before.cluster });
  const { ports, certificateYears, authorizationMode } = before;
  return { ...fleet, ports, certificateYears, authorizationMode, era: eraOf(before) + 1 };
}

function writeFolder(folder: FleetFolder, facts: BackupFacts, fleet: Fleet, runtime: string): void {
  const clock = new SystemClock();
  for (const name of keptSecrets) folder.writeSecret(name, facts.secrets[name]);
  if (facts.settings) folder.writeSettings(facts.settings);
  else folder.writeAudit(facts.audit);
  keepCertificates(folder, fleet, { clock, random: new SystemRandom() });
  const since = new Date(clock.now()).toISOString();
  const settings = recordSettings(facts.machines.find(({ name }) => name === fleet.machine)?.settings ?? {});
  const own = { ...fleet.controlMachines[0]!, since, ...ownProcesses(folder.folder, true, runtime), ...settings };
  const others = facts.machines.filter(({ name, address }) => address === undefined && name !== own.name);
  folder.writeMachines([own, ...others]);
  folder.isDecided = true;
  folder.write(fleet);
}

/** Installs the snapshot as the base file of Redis' append-only directory. */
async function writeStore(file: string, { storeAt }: Backup, { data }: Fleet): Promise<void> {
  const own = path.join(data, 'redis');
  const folder = path.join(own, 'appendonlydir');
  const name = 'appendonly.aof.1.base.rdb';
  makeFolder(data, 0o711);
  makeFolder(folder, 0o700);
  try {
    const base = path.join(folder, name);
    await pipeline(createReadStream(file, { start: storeAt }), createWriteStream(base, { mode: 0o600 }));
    await run('redis-check-rdb', [base]);
    writeFileSync(path.join(folder, 'appendonly.aof.manifest'), `file ${name} seq 1 type b\n`, { mode: 0o600 });
    await run('chown', ['-R', `${programUsers.redis}:`, own]);
    flushTreeSync(own);
  } catch (error) {
    emptyDirectory(data); // It was empty before, and may be a mount point.
    const { stdout, message } = error as Error & { stdout?: string };
    const why = stdout?.trim().split('\n').at(-1) || message;
    throw new Error(
      `Redis failed to read the snapshot in the backup (${why}): install a Redis version at least as new as the one that wrote it`,
    );
  }
}

function farewell({ fleet: before, made }: BackupFacts, folder: FleetFolder, fleet: Fleet, token: string): string {
  const own = fleet.controlMachines[0]!;
  const others = before.controlMachines.map(({ name }) => name).filter((name) => name !== own.name);
  const isKnown = before.controlMachines.some(({ address }) => address === own.address);
  const again =
    others.length === 0
      ? []
      : [
          `${others.join(' and ')} ${others.length > 1 ? 'are' : 'is'} no longer in the cluster. Run \`${commandLine('reset')}\` there, then join with the command printed by:`,
          `  ${commandLine('machines', ['token', '--control', '--uses', '2'])}`,
        ];
  const old = before.controlMachines.map(({ address }) => address).join(' and ');
  const warning = isKnown
    ? []
    : [
        `The old control plane at ${old} cannot discover this node and must never start again: run \`${commandLine('reset')}\` there.`,
      ];
  const agents = isKnown
    ? 'Worker nodes reconnect automatically.'
    : `Worker nodes still connect to ${old}. Run this on each of them within an hour:\n  ${commandLine('join', [token])}`;
  return `\nRestored cluster ${fleet.cluster} as of ${made}.\n\n  export KUBECONFIG=${folder.kubeconfig}\n  kubectl get nodes\n\n${[...warning, ...again, agents].join('\n')}\n`;
}
