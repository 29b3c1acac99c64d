/** Writes for each running container, and checks the copies of each volume before every step. */
import { HOLD } from '../../../node-agent/volumes/directory-names.js';
import { VOLUME_TRANSFER_TYPE } from '../../../schemas/backups/volume-transfer.js';
import { type BackupRig, CLAIMS } from './backup-rig.js';
import type { Content } from './sim-volume-disk.js';

export class VolumeAudit {
  writes = 0;
  /** By volume: the last write, or the snapshot of a restore that was committed after it. */
  readonly #expected: Map<string, number>;
  readonly #restores = new Set<string>();

  constructor(private readonly rig: BackupRig) {
    const { world } = rig.cluster;
    const { beforeStep } = world;
    this.#expected = new Map(CLAIMS.map((claim) => [rig.volumeOf(claim), 0]));
    world.beforeStep = (life) => {
      beforeStep?.(life);
      this.#noteRestores();
      this.#check();
    };
    void this.#write();
  }

  async #write(): Promise<void> {
    const { cluster, nodes, client } = this.rig;
    for (; ; await client.sleep(500))
      for (const [node, { runtime }] of cluster.machines)
        for (const { state, pod } of (await runtime.list()).containers)
          for (const [volume, content] of (state === 'running' && nodes.disks.get(node)!.mounts.get(pod.uid)) || []) {
            const expected = this.#expected.get(volume);
            if (expected === undefined) continue; // Another team's.
            if (content.value !== expected)
              cluster.world.broken(
                'a pod finds the last write, or a whole restore',
                `${volume} on ${node} has ${content.value}, not ${expected}`,
              );
            this.#expected.set(volume, (content.value = ++this.writes));
          }
  }

  #noteRestores(): void {
    for (const { metadata, spec, status } of this.rig.all(VOLUME_TRANSFER_TYPE)) {
      if (spec.action !== 'Restore' || status?.phase !== 'Switching' || this.#restores.has(metadata.uid)) continue;
      this.#restores.add(metadata.uid);
      for (const { volume, snapshot } of status.volumes)
        this.#expected.set(volume, this.rig.nodes.bucket.get(snapshot.id)!.value);
    }
  }

  #check(): void {
    const { world } = this.rig.cluster;
    const disks = [...this.rig.nodes.disks.values()];
    for (const [volume, value] of this.#expected) {
      const writable = disks.filter(
        ({ entries, mounts }) =>
          (entries.has(volume) && !entries.has(HOLD + volume)) || [...mounts.values()].some((one) => one.has(volume)),
      );
      if (writable.length > 1) world.broken('a volume never has two writable copies', volume);
      if (!disks.some(({ entries }) => [...entries.values()].some((entry) => (entry as Content).value === value)))
        world.broken("a node always has a volume's current data", volume);
    }
  }
}
