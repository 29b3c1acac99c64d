/** The dependencies that all resource clients of a process share. */
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import type { Clock } from '../process/clock.js';
import type { KeyedMutex } from '../process/keyed-mutex.js';
import type { Random } from '../process/random.js';
import type { ResourceCaches } from '../views/resource-cache.js';
import type { Admission } from './admission.js';
import type { CreationGuards } from './creation-guards.js';
import type { Rules } from './preview-change.js';
import type { Asks, ServedVersion } from './resource-client.js';

export interface ClientDependencies {
  readonly directory: Asks;
  readonly caches: ResourceCaches;
  /** The resource actors' write logic. The client runs it too, for plugins that must see the resulting object. */
  readonly rules: Rules;
  readonly clock: Clock;
  readonly random: Random;
  readonly kindByType: (type: string) => KindDefinition | undefined;
  /** Whether asks may be retransmitted. False on a lossless bus, where they need no ID. */
  readonly mayRetransmit: boolean;
  readonly admission: Admission;
  readonly guards: CreationGuards;
  /** By object: orders the retries of writes that others overtook during admission. */
  readonly retries: KeyedMutex;
  /** Set if objects of one type are read and written in a version other than the storage version. */
  readonly version?: ServedVersion | undefined;
}
