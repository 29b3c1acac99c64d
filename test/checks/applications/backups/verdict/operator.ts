/** The operator of one sequence, with the machines, the recovery file and a model of the data. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { type Backup, hasEnded } from '../../../../../schemas/backups/backup.js';
import type { BackupPolicy } from '../../../../../schemas/backups/backup-policy.js';
import type { BareLab } from '../../../../../tools/lab/bare-lab.js';
import { until } from '../../../../harness/deadlines.js';
import { type BackupList, namedSnapshotOf } from './backup-list.js';
import { DATA, Machine, type Programs } from './machine.js';
import { addWorkload, belongsToRun, changeVolumes, EMPTY_MODEL, type Model, shouldRun, volumesOf } from './model.js';
import { contentOf, deploy, type Workload, writeVolumes } from './workloads.js';

const RUN_MS = 120_000;
/** Each poll starts a process. */
const POLL_MS = 2_000;

export class Operator {
  /** The last one runs the cluster that owns the target. */
  readonly machines: Machine[] = [];
  /** The wrong results so far. */
  readonly faults: string[] = [];
  /** Outlives the machines, and has the targets and the operator's files. */
  readonly #directory = mkdtempSync(path.join(tmpdir(), 'troupe-verdict-'));
  readonly recoveryFile = path.join(this.#directory, 'recovery');
  readonly teamKubeconfig = path.join(this.#directory, 'dev.kubeconfig');
  model: Model = EMPTY_MODEL;
  atLastBackup: Model = EMPTY_MODEL;
  /** Empty until backups are enabled. */
  target = '';
  #targets = 0;
  #writes = 0;
  readonly #knownRuns = new Set<string>();

  constructor(
    private readonly lab: BareLab,
    private readonly programs: Programs,
  ) {}

  /** Removes the machines, the lab and all files. */
  async leave(): Promise<void> {
    await Promise.all(this.machines.map((machine) => machine.lab.stop()));
    await this.lab.stop();
    rmSync(this.#directory, { recursive: true });
  }

  get machine(): Machine {
    return this.machines.at(-1)!;
  }

  /** Records a wrong result. The sequence continues, so that a failure shows all its consequences. */
  expect(isRight: boolean, fault: string): void {
    if (!isRight) this.faults.push(fault);
  }

  async addMachine(): Promise<void> {
    this.machines.push(new Machine(this.lab, this.machines.length + 1, this.programs));
    await this.machine.ready();
  }

  /** Does nothing if the workload exists. */
  async deploy(workload: Workload): Promise<void> {
    if (volumesOf(this.model, workload).length > 0) return;
    await deploy(this.machine, workload);
    this.model = addWorkload(this.model, workload);
    await this.write(workload);
  }

  /** Writes content that no volume has had before. */
  async write(workload: Workload): Promise<void> {
    if (!shouldRun(this.model, workload)) return;
    const version = String(++this.#writes);
    await writeVolumes(this.machine, workload, version);
    this.model = changeVolumes(this.model, (volume) =>
      volume.workload === workload ? { content: contentOf(volume, version) } : {},
    );
  }

  /** Returns all that `troupe backup enable` prints. */
  async configure(...flags: readonly string[]): Promise<string> {
    const line = `backup enable --recovery-file ${this.recoveryFile} --data ${DATA}`;
    const { code, stdout, stderr } = await this.machine.attempt(line, ...flags);
    if (code !== 0) throw new Error(`troupe backup enable exited with ${code}: ${stdout}${stderr}`);
    return stdout + stderr;
  }

  async useNewTarget(...flags: readonly string[]): Promise<void> {
    this.target = path.join(this.#directory, `target-${++this.#targets}`);
    await this.configure(this.target, ...flags);
    await this.awaitRuns();
  }

  /** Waits until no run is due or under way, also one that Troupe starts by itself, and adds new ones to the model. */
  async awaitRuns(): Promise<void> {
    const list = async (): Promise<Backup[] | string> => {
      const { items } = await this.machine.json<{ items: object[] }>('k get backuppolicies,backupruns -A');
      const [policy, ...runs] = items as [BackupPolicy, ...Backup[]];
      if (!this.#isDue(policy) && runs.every(hasEnded)) return runs;
      await pause(POLL_MS);
      return JSON.stringify([policy.status, ...runs.map(({ status }) => status)]);
    };
    const runs = (await until(list, Array.isArray, RUN_MS)) as Backup[];
    const added = runs.filter(({ metadata }) => !this.#knownRuns.has(metadata.uid));
    for (const { metadata, status } of added) {
      this.#knownRuns.add(metadata.uid);
      if (status?.phase !== 'Complete') throw new Error(`the run ${metadata.name} failed: ${status?.message}`);
    }
    if (added.length === 0) return;
    await this.#recordRun(added.some(({ spec }) => spec.allNamespaces) ? undefined : added[0]!.metadata.namespace);
  }

  #isDue({ spec, status }: BackupPolicy): boolean {
    return !spec.suspend && (!status?.lastScheduleTime || Date.parse(status.lastScheduleTime) > this.machine.nowMs);
  }

  async #recordRun(namespace: string | undefined): Promise<void> {
    const list = await this.machine.json<BackupList>('backup list');
    this.model = changeVolumes(this.model, (volume) => {
      const { name, content, snapshots } = volume;
      if (content === undefined || !belongsToRun(volume, namespace)) return {};
      const last = namedSnapshotOf(list, volume);
      if (!last || snapshots.some(({ id }) => id === last.id)) {
        this.faults.push(`after a complete run, backup list names no new snapshot of ${name}`);
        return { backedUp: content };
      }
      const added = { id: last.id, time: last.time, target: this.target, content };
      return { backedUp: content, snapshots: [...snapshots, added] };
    });
    this.atLastBackup = this.model;
  }
}
