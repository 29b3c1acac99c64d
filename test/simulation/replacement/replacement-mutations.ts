/** The mutations of the early replacement of a dead node's pods. The simulation of replacement must detect each. */
import type { Mutation } from '../mutations.js';

const rules: readonly (readonly [name: string, module: string, find: string, replace: string])[] = [
  ['one witness is enough', 'witnesses', 'WITNESSES = 2', 'WITNESSES = 1'],
  ["a mute node's pods move", 'witnesses', '!mute.has(node)', 'true'],
  ['a short loss moves pods', 'witnesses', 'LOSS_MS = 10_000', 'LOSS_MS = 1'],
  ['an explicit toleration is ignored', 'movable-workload', 'template?.tolerations?.some', 'undefined?.some'],
  ['a Recreate Deployment runs twice', 'movable-workload', 'refusalOf(deployment.object)', 'undefined'],
  ['the spread is not restored', 'early-eviction', 'await addMovedPods(node, counts, client);', ''],
  ['pods return to a node that is not stable', 'spread-restorer', 'STABLE_MS = 60_000', 'STABLE_MS = 0'],
];

export const replacementMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `replacement: ${name}`,
  module: `actors/controllers/nodes/replacement/${module}.js`,
  find,
  replace,
}));
