/** The shard counts of a simulated cluster, which each process polls over its own connection. */
import { ShardLayout } from '../../../runtime/shards/shard-layout.js';
import type { SnapshotStore } from '../../../runtime/snapshots/snapshot-store.js';
import type { SimProcess } from '../../../simulator/world/sim-process.js';

export class StoredLayout {
  readonly counts = new Map<string, number>();

  get current(): ShardLayout {
    return new ShardLayout(this.counts);
  }

  slotsOf(type: string): number {
    return this.current.slotsOf(type);
  }

  followedBy(life: SimProcess, store: SnapshotStore): ShardLayout {
    const read = async () => {
      const stored = new Map(this.counts);
      await store.getRecord('shard-counts'); // Gives the read the delays and failures of the store.
      return stored;
    };
    const layout = new ShardLayout(this.counts, read);
    layout.follow(life.clock);
    return layout;
  }
}
