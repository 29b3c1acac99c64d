/** The mutations of an agent's restart within its process. The simulation of killed agents must detect each. */
import type { Mutation } from '../mutations.js';

const INSTANCE = 'node-agent/node/agent-instance';

const rules: readonly (readonly [name: string, module: string, find: string, replace: string])[] = [
  ['a killed instance is not fenced', INSTANCE, 'this.#fence.close();', ''],
  ['a successor does not wait for calls under way', INSTANCE, 'this.#fence.drained()', 'undefined'],
  ['a killed instance keeps its workers', 'node-agent/node/node-agent', 'await killed.kill(', 'void ('],
];

export const agentMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `agents: ${name}`,
  module: `${module}.js`,
  find,
  replace,
}));
