/** The mutations of the path for outdated agents. The simulation of an outdated node must detect each. */
import type { Mutation } from '../mutations.js';

const AGENT = 'actors/node-links/outdated-agent';

const rules: readonly (readonly [name: string, module: string, find: string, replace: string])[] = [
  ['its registration is refused', AGENT, 'omitted && isRecord(message)', 'false'],
  ['it cannot return after a cut', AGENT, "method === 'resume'", 'false'],
  ['a bound pod is sent to it', AGENT, 'parseTime(metadata.creationTimestamp) > parseTime(markedAt)', 'false'],
  ['its mark outlasts the upgrade', AGENT, '!isOutdated && !findMark(status)', '!isOutdated'],
  ['the scheduler chooses it', 'actors/scheduler/filters/outdated-agent', 'node.isOutdated ?', 'false ?'],
  ['its upgrade wakes no pod', 'actors/scheduler/queue/wake-causes', 'before.isOutdated && !after.isOutdated', 'false'],
];

export const outdatedMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `outdated: ${name}`,
  module: `${module}.js`,
  find,
  replace,
}));
