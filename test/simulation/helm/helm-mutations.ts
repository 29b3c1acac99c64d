/** The mutations of the Helm controller. The Helm simulation must detect each. */
import type { Mutation } from '../mutations.js';

const LOCKS = 'features/helm/controller/release-locks.js';

const rules: readonly (readonly [name: string, module: string, find: string, replace: string])[] = [
  ["a predecessor's attempt is not fenced", LOCKS, 'await this.#fence(earlier);', ''],
  ['a killed attempt is not fenced', LOCKS, 'if (mayStillWrite)', 'if (false)'],
  ['a commit ignores the fence', 'runtime/host/live-resource-context.js', 'attempt ? [', 'false ? ['],
  ['a token outlives its lock', 'gateway/access/delegated-tokens.js', 'of delegation.boundTo', 'of []'],
  [
    'a pending revision is not unlocked',
    'features/helm/controller/deploy-chart.js',
    'await history.markFailed(newest);',
    '',
  ],
  [
    'a return to the previous spec is no change',
    'features/helm/controller/deploy-chart.js',
    'await beforeChange();',
    '',
  ],
];

export const helmMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `helm: ${name}`,
  module,
  find,
  replace,
}));
