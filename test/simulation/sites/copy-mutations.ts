/** The mutations of the rules for Placements that select sites. The simulation of copies must detect each. */
import type { Mutation } from '../mutations.js';

const SITES = 'features/federation/controller/sites/';
const WORKLOAD = `${SITES}copy-workload.js`;

const rules: readonly (readonly [name: string, module: string, find: string, replace: string])[] = [
  ['an offline site holds up a rollout', `${SITES}site-views.js`, '!site ||', '!site || false &&'],
  [
    'the copy of an offline site is updated',
    WORKLOAD,
    'const targets = members',
    'const targets = members.map((one) => ({ ...one, isActive: true }))',
  ],
  ['a site that returns misses the approved version', WORKLOAD, 'isAbandoned ?', 'true ?'],
  ['an outage counts as a failed rollout', WORKLOAD, 'return leftMs > 0', 'return false'],
  [
    "a copy's pods may run in any site",
    `${SITES}site-copy.js`,
    'spec.template.spec.nodeSelector, ...own',
    'spec.template.spec.nodeSelector',
  ],
  ['an original runs too', 'actors/controllers/namespaces/outside-federation.js', 'this.#originals.get(key)', 'false'],
];

export const copyMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `copies: ${name}`,
  module,
  find,
  replace,
}));
