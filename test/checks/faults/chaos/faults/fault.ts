/** What a fault can act on. Each fault undoes itself before it returns, and reports the recovery time. */
import type { SeededRandom } from '../../../../../simulator/world/seeded-random.js';
import type { ChaosCluster } from '../cluster/chaos-cluster.js';
import type { ShardCensus } from '../cluster/shard-census.js';
import type { Diary } from '../report/diary.js';
import type { Beacons } from '../traffic/beacons.js';

export interface FaultScene {
  readonly cluster: ChaosCluster;
  readonly census: ShardCensus;
  readonly beacons: Beacons;
  readonly diary: Diary;
  readonly random: SeededRandom;
}

export interface Fault {
  readonly name: string;
  /** The relative frequency of this fault. */
  readonly weight: number;
  /** The component that the fault affects. Concurrent faults never affect the same one. */
  readonly touches: 'hosts' | 'gateways' | 'agents' | 'nats' | 'redis';
  readonly act: (scene: FaultScene) => Promise<void>;
}
