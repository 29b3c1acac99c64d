/** A single node with real containers, whose backups go to a real S3 server. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { globSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { accessTo, readTargetAccess } from '../../../../../features/backups/restic/repository-access.js';
import { BACKUP_API_VERSION, BACKUP_NAMESPACE, BACKUP_SECRET } from '../../../../../schemas/backups/backup-policy.js';
import { type Backup, type BackupStatus, hasEnded } from '../../../../../schemas/backups/backup.js';
import { BACKUP_METHOD, type BackupMethod, type VolumeSnapshot } from '../../../../../schemas/backups/volume-backup.js';
import type { Pod } from '../../../../../schemas/meta/object.js';
import { isTerminalPhase } from '../../../../../schemas/meta/pod-phase.js';
import { type KubectlSession } from '../../../../harness/cluster/kubectl-session.js';
import { runTroupe } from '../../../../harness/cluster/troupe-process.js';
import { until } from '../../../../harness/deadlines.js';
import type { PlatformContext } from '../../../../harness/platforms/platform.js';
import { provideRestic } from '../../../../harness/programs/backup-programs.js';
import { S3Server } from '../../../../harness/programs/s3-server.js';
import { type Machine, type MachineKind, startMachine } from './machines.js';
import { podOf, PRELUDE, type Workload } from './workloads.js';

const LONG_MS = 300_000;

export class BackedUpNode {
  readonly kubectl: KubectlSession;
  #serial = 0;

  private constructor(
    readonly machine: Machine,
    private readonly s3: S3Server,
    private readonly resticFile: string,
  ) {
    this.kubectl = machine.troupe.kubectl;
  }

  static async start(context: PlatformContext, kind: MachineKind = { runtime: 'docker' }): Promise<BackedUpNode> {
    const restic = await provideRestic();
    const machine = await startMachine(context, kind);
    const { troupe, directory, entering } = machine;
    const s3 = await S3Server.start({ entering });
    context.teardown(() => s3.stop());
    writeFileSync(`${directory}/s3.env`, s3.envFile);
    const files = ['--env-file', `${directory}/s3.env`, '--recovery-file', `${directory}/recovery`];
    // No result may depend on the machine's speed or on the time of day.
    const policy = [
      '--pause-limit',
      '60s',
      '--schedule',
      `0 0 1 ${((new Date().getUTCMonth() + 6) % 12) + 1} *`,
      '--keep',
      '50',
    ];
    await runTroupe(['backup', 'enable', s3.target, ...files, ...policy, '--data', troupe.dataDirectory], troupe.owner);
    const node = new BackedUpNode(machine, s3, restic);
    await until(
      () => node.kubectl.get('backupruns -A'),
      ({ items }: { items: Backup[] }) => items.some(hasEnded),
    );
    return node;
  }

  /** Resolves after the first write. */
  async run(workload: Omit<Workload, 'verify'>, container?: object): Promise<void> {
    const { name, run, count } = workload;
    const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '6Gi' } } };
    await this.kubectl.apply(
      { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec },
      podOf(name, run, container),
    );
    const poll = () => this.exec(name, `until [ "$( (${count}) 2> /dev/null)" -gt 0 ]; do sleep 1; done`);
    await this.kubectl
      .ok(`wait pod/${name} --for=condition=Ready`)
      .then(poll)
      .catch(async (error: Error) => {
        throw new Error(
          `${error.message}\n${await this.kubectl.ok('events')}${(await this.kubectl.run(`logs ${name}`)).stdout}`,
        );
      });
  }

  exec(pod: string, script: string): Promise<string> {
    return this.kubectl.ok(['exec', pod, '--', '/bin/sh', '-ec', PRELUDE + script], { timeoutMs: LONG_MS });
  }

  async setMethod(claim: string, method: BackupMethod | 'Skip'): Promise<void> {
    await this.kubectl.ok(`annotate --overwrite pvc ${claim} ${BACKUP_METHOD}=${method}`);
  }

  /** Returns the name for `resultOf`. */
  async create(kind: 'BackupRun' | 'VolumeTransfer', spec: object = {}): Promise<string> {
    const name = `request-${++this.#serial}`;
    await this.kubectl.apply({ apiVersion: BACKUP_API_VERSION, kind, metadata: { name }, spec });
    return `${kind}/${name}`;
  }

  async resultOf(request: string): Promise<BackupStatus> {
    await this.kubectl.ok(`wait ${request} --for=jsonpath={.status.completionTime} --timeout=${LONG_MS / 1000}s`, {
      timeoutMs: LONG_MS,
    });
    return (await this.kubectl.get(request)).status;
  }

  async complete(request: string): Promise<void> {
    const { phase, message } = await this.resultOf(request);
    assert.equal(phase, 'Complete', message);
  }

  async backUp(): Promise<void> {
    await this.complete(await this.create('BackupRun'));
  }

  async lastSnapshot(claim: string): Promise<VolumeSnapshot> {
    return (await this.kubectl.get(`volumebackups ${claim}`)).status.snapshots.at(-1);
  }

  /** Returns the name of the copy's claim. */
  async restoreCopy(from: string): Promise<string> {
    const name = `copy-${++this.#serial}`;
    await this.complete(await this.create('VolumeTransfer', { action: 'Restore', claims: [{ name, from }] }));
    return name;
  }

  /** Returns what is wrong with the claim's data, if anything, and deletes the claim. */
  async findDamage({ verify }: Workload, claim: string, writesMin: number): Promise<string | undefined> {
    await this.kubectl.apply(podOf(claim, `exec 2>&1; ${verify}`));
    const pod = await until<Pod>(
      () => this.kubectl.get(`pod ${claim}`),
      ({ status }) => isTerminalPhase(status?.phase),
      LONG_MS,
    );
    const lines = (await this.kubectl.ok(`logs ${claim}`)).trim().split('\n');
    await this.kubectl.ok(`delete pod,pvc ${claim}`);
    if (pod.status?.phase !== 'Succeeded') return lines.slice(-8).join('\n');
    return Number(lines.at(-1)) >= writesMin ? undefined : `it has ${lines.at(-1)} of ${writesMin} writes`;
  }

  /** Backs up once, and returns the damage in a restored copy of each workload. */
  async roundTrip(workloads: readonly Workload[]): Promise<string[]> {
    const counts = await Promise.all(workloads.map(({ name, count }) => this.exec(name, count)));
    await this.backUp();
    const judge = async (workload: Workload, i: number) => {
      const damage = await this.findDamage(workload, await this.restoreCopy(workload.name), Number(counts[i]));
      return damage === undefined ? [] : `${workload.name}: ${damage}`;
    };
    return (await Promise.all(workloads.map(judge))).flat();
  }

  /** The matching entries in the directory of the volumes. */
  glob(pattern: string): string[] {
    return globSync(`${this.machine.troupe.dataDirectory}/{,*/,*/*/}claimed-volumes/${pattern}`);
  }

  /** Runs a shell script in which plain `restic` uses a repository of the target. */
  async withRestic(repository: string, script: string): Promise<string> {
    const secret = await this.kubectl.get(`secret -n ${BACKUP_NAMESPACE} ${BACKUP_SECRET}`);
    const { password, credentials } = accessTo(readTargetAccess(this.s3.target, secret), repository);
    const env = {
      ...credentials,
      PATH: `${dirname(this.resticFile)}:${process.env['PATH']}`,
      RESTIC_CACHE_DIR: `${this.machine.directory}/cache`,
      RESTIC_REPOSITORY: `${this.s3.target}/${repository}`,
      RESTIC_PASSWORD: password,
    };
    const [file, ...args] = [...this.machine.entering, 'sh', '-ec', script];
    return (await promisify(execFile)(file, args, { env })).stdout;
  }
}
