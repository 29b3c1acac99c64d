/** What must have struck whole clusters of one process over the seeds of a suite. */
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
export const clusterPromise = 'keep every promise through their faults, and come to what was asked';
