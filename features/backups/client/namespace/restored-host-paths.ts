/** Decides which of a namespace's host paths are restored on this machine, and restores them. */
import type { ClusterClient } from '../../../../client/cluster-client.js';
import { podSpecOf } from '../../../../schemas/backups/workload-needs.js';
import type { KubeObject } from '../../../../schemas/meta/object.js';
import { followUpLine } from '../../../../server/process/command-line.js';
import { findObstacle } from '../host-paths/find-obstacle.js';
import type { BackupItem } from '../target/backup-contents.js';
import type { Holds } from '../host-paths/holds.js';
import { describeKept, type HostPathRestorer } from '../host-paths/host-path-restorer.js';
import { movedPins } from '../cluster/move-pins.js';
import { hasData, planHolds } from '../host-paths/plan-holds.js';
import { describeUnused } from '../host-paths/unused-host-paths.js';
import { describeRefused, findWriteRefusal } from '../host-paths/write-refusal.js';
import { listItems } from '../cluster/list-items.js';
import type { Remarks } from '../objects/copied-objects.js';
import { nameOf } from '../objects/restored-objects.js';
import { stopWorkload } from '../objects/stop-workload.js';

const commandFor = ({ namespace, name }: BackupItem, ...flags: string[]): string =>
  `\`${followUpLine('restore', ['-n', namespace, '--host-path', name, ...flags])}\``;

export class RestoredHostPaths {
  /** This machine's host paths that have no snapshot. */
  readonly #lacking: BackupItem[] = [];
  readonly #planned: BackupItem[] = [];
  /** Why a host path that has a snapshot cannot be restored by this command. */
  readonly #obstacles = new Map<BackupItem, string>();
  /** How each stopped workload is started. */
  readonly #starts: string[] = [];
  /** How each backed-up host path without a workload is restored. */
  readonly #unused: string[] = [];

  constructor(
    private readonly client: ClusterClient,
    private readonly restorer: HostPathRestorer,
    /** This machine's node. */
    private readonly node: string,
    /** Absent if this machine lacks the cluster's data directory. */
    private readonly holds: Holds | undefined,
  ) {}

  /** `items` are all but claims. A copy gets no host path, because it would be the original's. Writes nothing. */
  async plan(items: readonly BackupItem[], isCopy: boolean, { notes, risks }: Remarks): Promise<void> {
    for (const item of items.filter(({ state }) => state !== 'ReadOnly')) {
      const { snapshot, flaw, name, record } = item;
      const subject = `${item.objects[0]} uses ${item.description}`;
      const obstacle =
        snapshot && !isCopy ? await findObstacle(this.client, name, snapshot.node, this.node) : undefined;
      if (!snapshot && !isCopy && item.nodes?.includes(this.node)) this.#lacking.push(item);
      if (!snapshot) (record && !isCopy ? risks : notes).push(`${subject}, which has no backup`);
      else if (isCopy) notes.push(`${subject}, which is not copied`);
      else if (obstacle) this.#obstacles.set(item, obstacle);
      else {
        this.#planned.push(item);
        if (flaw) risks.push(`${subject}, which gets older data, from ${snapshot.time}: ${flaw}`);
      }
    }
  }

  noteUnused(items: readonly BackupItem[]): void {
    for (const item of items) this.#unused.push(describeUnused(item, 'no workload mounts it', commandFor(item)));
  }

  /**
   * Changes the drafts whose host paths this command cannot restore. They would start on empty directories, which would
   * become the newest backup.
   */
  stopWorkloads(drafts: readonly KubeObject[], { risks }: Remarks): void {
    for (const draft of drafts) {
      const blocked = [...this.#obstacles].filter(([item]) => item.objects.includes(nameOf(draft)));
      const stopped = blocked[0] && stopWorkload(draft, blocked[0][0].stack?.name);
      const effect = stopped ? 'is restored without pods' : 'starts with whatever that has';
      for (const [item, obstacle] of blocked)
        risks.push(
          `${nameOf(draft)} uses ${item.description}, and ${effect}. If its files are gone, ${commandFor(item)} restores them, but ${obstacle}`,
        );
      if (!stopped) continue;
      Object.assign(draft, stopped.draft);
      this.#starts.push(`Once its host paths have their files, start ${nameOf(draft)}: ${stopped.startCommand}`);
    }
  }

  /** Changes the drafts that are pinned to a node which is gone, if their host paths come to this machine. */
  async movePins(drafts: readonly KubeObject[], { notes, risks }: Remarks): Promise<void> {
    const nodes = (await listItems<KubeObject>(this.client, '/api/v1/nodes')).map(({ metadata }) => metadata.name);
    const moving = this.#planned.flatMap(({ snapshot }) => (nodes.includes(snapshot!.node) ? [] : snapshot!.node));
    for (const draft of drafts) {
      const spec = podSpecOf(draft) ?? {};
      const pins = movedPins(spec, (name) => moving.includes(name), this.node);
      Object.assign(spec, pins);
      // Files from another machine are written here only with consent.
      if (pins) risks.push(`${nameOf(draft)} was pinned to a node that is gone, and moves here with its host paths`);
      else if (movedPins(spec, (name) => !nodes.includes(name), ''))
        notes.push(
          `${nameOf(draft)} is pinned to a node that is gone: change that, for a stack with \`troupe stack deploy\``,
        );
    }
  }

  /** Returns one line for each path that keeps its files, or keeps its pods down. */
  async restore(drafts: readonly KubeObject[]): Promise<string[]> {
    const { holds } = this;
    const lines = [...this.#starts, ...this.#unused];
    for (const hold of holds ? planHolds({ items: this.#lacking, volumes: [], workers: [], holds }) : []) {
      holds?.put(hold);
      lines.push(hold.message);
    }
    for (const item of this.#planned.toSorted((a, b) => a.name.length - b.name.length)) {
      const place = { namespace: item.namespace, path: item.name };
      const node = item.snapshot!.node === this.node ? this.node : undefined;
      const refusal = await findWriteRefusal(this.client, { ...place, node, drafts });
      if (refusal) {
        const line = describeRefused(item.name, refusal, commandFor(item));
        lines.push(holds && !hasData(item.name) ? holds.putRefused(place, line) : line);
        continue;
      }
      const result = await this.restorer.restore(item.name, item.snapshot!);
      if (result.kind === 'restored') holds?.release(place);
      else if (holds && !result.isComplete) lines.push(holds.putUndecided(place, result.changed));
      else lines.push(describeKept(item.name, result.changed, commandFor(item, '--overwrite')));
    }
    return lines;
  }
}
