/** The storage format and shard counts of a simulated cluster, which each process polls over its own connection. */
import { ShardLayout } from '../../../runtime/shards/shard-layout.js';
import type { SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import { StorageFormat } from '../../../runtime/snapshots/storage-format.js';
import { release } from '../../../schemas/release.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';

export class StoredLayout {
  format = release.format;
  readonly counts = new Map<string, number>();

  get current(): ShardLayout {
    return new ShardLayout(async () => this.counts, new StorageFormat(this.format), this.counts);
  }

  slotsOf(type: string): number {
    return this.current.slotsOf(type);
  }

  followedBy(life: SimProcess, store: SnapshotStore): ShardLayout {
    const format = new StorageFormat(this.format);
    const read = async () => {
      const [current, counts] = [this.format, new Map(this.counts)];
      await store.getRecord('shard-counts'); // Gives the read the delays and failures of the store.
      format.raiseTo(current);
      return counts;
    };
    const layout = new ShardLayout(read, format, new Map(this.counts));
    layout.follow(life.clock);
    return layout;
  }
}
