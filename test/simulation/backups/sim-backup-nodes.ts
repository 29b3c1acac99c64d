/** Nodes with the real job table and transfer steps, on modelled disks and with a modelled restic. */
import { JobTable } from '../../../features/backups/node/job-table.js';
import { TransferSteps } from '../../../features/backups/node/transfer-steps.js';
import { proveControlNode } from '../../../features/backups/target/proofs.js';
import {
  findLostNamespaces,
  restorableUids,
  type SnapshotIndex,
} from '../../../features/backups/target/snapshot-index.js';
import type { AgentBackups, AgentView } from '../../../node-agent/node/agent-features.js';
import { sleep } from '../../../runtime/process/clock.js';
import type { SnapshotTag } from '../../../schemas/backups/backup-policy.js';
import { inOrder, shortId } from '../../../schemas/backups/snapshot-order.js';
import { VOLUME_BACKUP_TYPE } from '../../../schemas/backups/volume-backup.js';
import type { BackupJob, JobKind, JobRequest, JobResult, TargetEntry } from '../../../schemas/messages/backup-jobs.js';
import type { SeededRandom } from '../../../simulator/world/seeded-random.js';
import type { Cluster } from '../cluster.js';
import { type Content, SimVolumeDisk } from './sim-volume-disk.js';

type Handlers = { [K in JobKind]: (request: JobRequest<K>, signal: AbortSignal) => Promise<JobResult<K>> };

interface Stored {
  repository: string;
  tag: string;
  value: number;
  entry?: TargetEntry;
  index?: SnapshotIndex;
  /** In a snapshot of the cluster: the ID that each VolumeBackup lists last. */
  lastSnapshots?: Record<string, string>;
}

export const RECOVERY_KEY = 'the key';

type Hangs = (node: string, job: { kind: 'snapshot' | 'forget'; repository: string }) => boolean;

export class SimBackupNodes {
  readonly disks = new Map<string, SimVolumeDisk>();
  /** The snapshots in the target, by ID. */
  readonly bucket = new Map<string, Stored>();
  /** The takeover record of another copy of the cluster. */
  takeover: TargetEntry | undefined;
  readonly jobs: (BackupJob & { node: string })[] = [];
  installation = 'first';
  /** Scales the chance of each fault. */
  roughness = 0;
  /** A job makes no progress while this holds for it. */
  hangs: Hangs | undefined;
  /** The number of such jobs. */
  hanging = 0;
  /** Makes the snapshots fail that do not hang. */
  lacksRoom: (() => boolean) | undefined;
  /** The nodes whose restic is too old for restores. */
  readonly outdated = new Set<string>();
  /** It answers like a control-plane node, but lacks the recovery key. */
  impostor: string | undefined;
  readonly #tables = new Map<string, JobTable>();
  readonly #random: SeededRandom;
  #lastId = 0;

  constructor(
    private readonly cluster: Cluster,
    private readonly count: (fault: string) => void,
  ) {
    this.#random = cluster.world.random('backup nodes');
  }

  add(): void {
    const volumes = new SimVolumeDisk();
    const { name } = this.cluster.addMachine({ volumes, createBackups: (agent) => this.#open(agent, volumes) });
    this.disks.set(name, volumes);
  }

  #open(agent: AgentView, disk: SimVolumeDisk): AgentBackups {
    const { clock, nodeName: node } = agent;
    const change = async (effect: () => unknown) => {
      await sleep(clock, this.#random.between(1, 30));
      effect();
      this.#maybeCrash(node);
      await sleep(clock, 1);
    };
    const steps = new TransferSteps(disk.forTransfers(agent, change), clock);
    const handlers = this.#handlersOf(agent, disk, steps);
    const recovered = Promise.all([...disk.entries.keys()].map((name) => steps.recover(name)));
    const table = new JobTable(clock, async (job, { signal }) => {
      await recovered;
      this.jobs.push({ ...job, node });
      this.cluster.world.trace.add(`${node} runs the job ${job.kind}`);
      this.#maybeRepeat(node, job);
      return handlers[job.kind](job.request as never, signal);
    });
    this.#tables.set(node, table);
    return {
      start: async () => {},
      poll: (job) => table.poll(job),
      cancel: async (id) => table.cancel(id),
      stop: () => table.stop(),
    };
  }

  #handlersOf({ clock, nodeName }: AgentView, { entries }: SimVolumeDisk, steps: TransferSteps): Handlers {
    const transmit = async (signal: AbortSignal) => {
      this.#maybeCrash(nodeName);
      await sleep(clock, this.#random.between(100, 3_000), signal);
      if (this.#occurs('target failure', 0.03)) throw new Error('the target is unreachable');
      return null;
    };
    const hang = async (job: Parameters<Hangs>[1], signal: AbortSignal): Promise<void> => {
      this.hanging++;
      try {
        while (this.hangs?.(nodeName, job)) await sleep(clock, 1_000, signal);
      } finally {
        this.hanging--;
      }
    };
    const store = (repository: string, tag: string, value: number, more = {}) => {
      const id = String(++this.#lastId)
        .padStart(8, '0')
        .padEnd(64, '0');
      this.bucket.set(id, { repository, tag, value, ...more });
      return { id, bytes: 1, hasOutdatedRestic: this.outdated.has(nodeName) };
    };
    return {
      inspectHostPaths: async ({ paths }) => paths.map(() => ({ kind: 'missing' })),
      identify: async ({ challenge = '' }) => {
        const proof = proveControlNode(nodeName === this.impostor ? 'a guess' : RECOVERY_KEY, nodeName, challenge);
        return { installation: this.installation, readsOrder: true, proof };
      },
      inspectTarget: async (_, signal) => {
        await transmit(signal);
        const own = [...this.bucket].filter(([, { repository }]) => repository === 'cluster');
        const entries = [...own.map(([, { entry }]) => entry), this.takeover].flatMap((entry) => entry ?? []);
        return { targetId: 'one', newest: inOrder(entries).at(-1), snapshots: own.map(([id]) => shortId({ id })) };
      },
      checkTarget: (_, signal) => transmit(signal),
      saveCluster: async ({ tag, time, position, missed }, signal) => {
        const [index, lastSnapshots] = [this.#indexNamespaces(), this.#readLastSnapshots()];
        await transmit(signal);
        const entry = { tag, time, position, installation: this.installation };
        const present = missed.filter((uid) => restorableUids(index).has(uid));
        return { ...store('cluster', tag, 0, { entry, index, lastSnapshots }), present };
      },
      findLostNamespaces: async ({ id, time, nextId }, signal) => {
        await transmit(signal);
        return findLostNamespaces(this.bucket.get(id)!.index!, time, this.bucket.get(nextId)!.index!);
      },
      forget: async ({ snapshots }, signal) => {
        const [{ repository: first }] = snapshots as [SnapshotTag];
        // A worker can make only its own repositories slow.
        if (first !== 'cluster') await hang({ kind: 'forget', repository: first }, signal);
        for (const [id, { repository, tag }] of this.bucket)
          if (snapshots.some((one) => one.repository === repository && one.tag === tag)) this.bucket.delete(id);
        return transmit(signal);
      },
      snapshot: async ({ volumes, tag, readsAll }, signal) => {
        await hang({ kind: 'snapshot', repository: volumes[0]!.access.repository }, signal);
        if (this.lacksRoom?.()) throw new Error('the disk is full');
        // A live copy that trusts timestamps is torn.
        const values = volumes.map(({ volume, method }) =>
          method === 'Live' && !readsAll ? -1 : (entries.get(volume) as Content).value,
        );
        await transmit(signal);
        return volumes.map(({ access }, i) => store(access.repository, tag, values[i]!));
      },
      fetch: (step, signal) =>
        steps.fetch(step, async (name) => {
          entries.set(name, { value: -1 });
          await transmit(signal);
          entries.set(name, { value: step.snapshot ? this.bucket.get(step.snapshot.id)!.value : 0 });
          return name;
        }),
      hold: (step) => steps.hold(step),
      install: (step) => steps.install(step),
      end: (step) => steps.end(step),
    };
  }

  #indexNamespaces(): SnapshotIndex {
    const details = [...this.cluster.auditor.history.current('namespaces').values()].flatMap(({ object }) => {
      if (!object) return [];
      const { name, uid, creationTimestamp: created, deletionTimestamp } = object.metadata;
      return { name, uid, created, isRestorable: !deletionTimestamp };
    });
    return { namespaces: details.map(({ name }) => name), unlisted: [], details };
  }

  #readLastSnapshots(): Record<string, string> {
    const records = [...this.cluster.auditor.history.current(VOLUME_BACKUP_TYPE)];
    const ids = records.map(([key, { object }]) => [key, object?.['status']?.snapshots?.at(-1)?.id]);
    return Object.fromEntries(ids.filter(([, id]) => id !== undefined));
  }

  #maybeCrash(node: string): void {
    if (this.#occurs('control plane crash', 0.02)) this.cluster.arm('step', this.#random.between(1, 60));
    if (!this.#occurs('agent crash', 0.03)) return;
    const machine = this.cluster.machines.get(node)!;
    machine.crashAgent();
    machine.hardware.clock.after(this.#random.pick([100, 1_000, 5_000, 70_000]), () => machine.startAgent());
  }

  /** As from a controller that was paused, and has lost its shard meanwhile. */
  #maybeRepeat(node: string, job: BackupJob): void {
    if (!('transfer' in job.request) || !this.#occurs('late request', 0.2)) return;
    const machine = this.cluster.machines.get(node)!;
    machine.hardware.clock.after(this.#random.between(1, this.#random.pick([15_000, 60_000])), () => {
      if (machine.hasAgent) void this.#tables.get(node)!.poll({ ...job, id: `${job.id}+` });
    });
  }

  #occurs(fault: string, chance: number): boolean {
    const occurs = this.#random.chance(chance * this.roughness);
    if (occurs) this.count(fault);
    return occurs;
  }
}
