/** The mutations of containment. The simulation of stalls must detect each. */
import type { Mutation } from '../mutations.js';

const rules: readonly (readonly [name: string, module: string, find: string, replace: string])[] = [
  ['work that is set aside runs', 'containment/containment', 'throw refusal;', ';'],
  ['a change is not tried', 'containment/containment', 'this.#digestOf(type, key) === digest', 'true'],
  ['a pause never ends', 'containment/containment', 'this.clock.now() < untilMs', 'true'],
  ['a namespace has no limit', 'containment/incidents', 'PER_GROUP = 6', 'PER_GROUP = 600'],
  ['incidents are not read back', 'containment/incident-record', 'mergeIncidents(stored, ', 'mergeIncidents('],
  ['a paused machine counts as work', 'containment/stall', ', SAMPLE_MS_MAX)', ')'],
  [
    "a turn's time counts for its last work",
    'containment/stall',
    'usage.cpuMs += usedMs',
    'usage.cpuMs = this.#totalMs',
  ],
  ['a view does not try again after a pause', 'views/live-views', '() => this.#recheck()', '() => {}'],
];

export const stallMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `stalls: ${name}`,
  module: `runtime/${module}.js`,
  find,
  replace,
}));
