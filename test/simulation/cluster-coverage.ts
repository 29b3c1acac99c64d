/** The faults that the seeds of the single-process suite must cover. */
import type { FaultKind } from './faults.js';

export const clusterFaultsExpected: readonly FaultKind[] = [
  'process crash',
  'crash in commit',
  'crash before answer',
  'crash in start',
  'flush late',
  'flush failed',
  'store full',
  'event lost',
  'event late',
  'agent crash',
  'agent restart',
  'container killed',
  'machine short',
  'disk filled',
  'evicted for its disk',
  'node lost',
];
export const clusterFaultTimesMin = 40;
export const clusterPromise = 'violate no invariant under faults, and converge';
