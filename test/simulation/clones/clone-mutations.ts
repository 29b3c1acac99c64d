/** The mutations of a node's identity. The simulation of clones must detect each. */
import type { Mutation } from '../mutations.js';

const HOLDERS = 'actors/node-links/node-holders';
const LINK = 'actors/node-links/node-link-actor';

const rules: readonly (readonly [name: string, module: string, find: string, replace: string])[] = [
  ['a copy is admitted beside its original', HOLDERS, 'if (!older)', 'if (true)'],
  ['the later of two holders stays', HOLDERS, 'holder.heldMs >= (claim.heldMs ?? 0)', 'true'],
  ["a copy takes the Node during the original's reboot", HOLDERS, 'COPY_WAITS_MS = 300_000', 'COPY_WAITS_MS = 0'],
  ['a displaced original waits like a copy', HOLDERS, 'hasHadNode ?', 'false ?'],
  ['two agents hold a Node for good', HOLDERS, '=== (this.#holder ??= incarnation)', '=== incarnation'],
  ['a refused agent keeps its pods', 'node-agent/node/registration', 'this.deps.displaced();', ''],
  ['a copy starts its saved pods', 'node-agent/node/node-pods', '!this.deps.mayStartPods()', 'false'],
  ['a deleted Node stays away', LINK, 'await this.#node.assertExists();', ''],
];

export const cloneMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `clones: ${name}`,
  module: `${module}.js`,
  find,
  replace,
}));
