/** Generates the actions of a seed. Pure. */
import { SeededRandom } from '../../../../../simulator/world/seeded-random.js';
import type { ActionName } from './actions.js';

type Actions = readonly ActionName[];

/** The seeds from 1 to this number run by default. */
export const SEEDS = 20;
const EVENTS_PER_SEED = 3;

/** With the short retention, a few runs expire as much as months of them would. */
const STARTS: readonly Actions[] = [
  ['apply shop', 'apply team', 'enable'],
  ['apply shop', 'apply team', 'enable with --keep 1'],
  ['apply shop', 'apply team', 'deploy a stack', 'enable with --keep 1'],
];

const EVENTS: readonly Actions[] = [
  ['delete the namespace shop'],
  ['delete the namespace shop', 'apply shop'],
  ["delete team's claim"],
  ["delete team's claim", 'apply team'],
  ['deploy a stack'],
  ['use a host path'],
  ['shorten the retention'],
  ['change the target'],
  ['clock jumps ahead'],
  ['clock jumps ahead', 'write', 'backup', 'clock is corrected'],
  ['backup', 'write', 'takeover'],
  ['backup', 'takeover', 'old machine returns'],
];

/** One follows each event. */
const ROUTINES: readonly Actions[] = [
  [],
  ['write'],
  ['write', 'backup'],
  ['write', 'team backup'],
  ['backup', 'write', 'backup'],
  ['team backup', 'write', 'team backup'],
];

export function sequenceOf(seed: number): ActionName[] {
  const random = new SeededRandom(seed);
  const events = new Set<Actions>();
  while (events.size < EVENTS_PER_SEED) events.add(random.pick(EVENTS));
  return [...random.pick(STARTS), ...[...events].flatMap((event) => [...event, ...random.pick(ROUTINES)]), 'disaster'];
}

/** The starts, events and routines that none of the default seeds has. */
export function findUnusedActions(): string[] {
  const sequences = Array.from({ length: SEEDS }, (_, index) => sequenceOf(index + 1).join(', '));
  return [...STARTS, ...EVENTS, ...ROUTINES]
    .map((actions) => actions.join(', '))
    .filter((actions) => !sequences.some((sequence) => sequence.includes(actions)));
}
