/**
 * The situations that the seeds of the full simulation must cover. Without them, a passing run would prove too little.
 */
import type { FullFault, FullPhase } from './full-faults.js';

export const fullPromise = 'bind no pod twice, over-commit no node, lose no pod of a partitioned node, and converge';

export const fullTimesMin = 1;

const atPhases: readonly FullPhase[] = ['claim', 'sent', 'committed', 'award', 'bound'];
const faults: readonly FullFault[] = [
  'crash',
  'freeze',
  'host off the bus',
  'agent off the bus',
  'agent slow',
  'news of hosts lost',
  'agent crash',
  'agent restart',
  'agent freeze',
  'gateway crash',
  'bus away',
  'store restart',
  'tail lost',
  'clock jump',
  'lease ends early',
  'message lost',
  'message late',
  'message twice',
];

/** Frequent enough to occur within a few seeds. */
export const fullCommon: readonly string[] = [
  ...['crash', 'host off the bus', 'agent crash', 'message lost', 'message late', 'message twice'].map(
    (fault) => `${fault} × idle`,
  ),
  'award',
  'bind',
];

export const fullExpected: readonly string[] = [
  ...faults.map((fault) => `${fault} × idle`),
  ...atPhases.map((phase) => `crash × ${phase}`),
  'award',
  'bind',
  're-bind',
  'hold after a raise',
  'taint',
  'lie',
];
