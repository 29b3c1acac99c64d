/** The mutations of agents' sessions. The simulation of reconnects must detect each. */
import type { Mutation } from '../mutations.js';

const ADMISSION = 'actors/node-links/registration-admission';
const LINK = 'actors/node-links/node-link-actor';
const HEARTBEATS = 'node-agent/node/heartbeat-sender';

const rules: readonly (readonly [name: string, module: string, find: string, replace: string])[] = [
  ['a request waits beyond its budget', ADMISSION, 'Math.min(WAIT_MAX_MS, budgetMs / 2)', '3_600_000'],
  ['a slow host admits as many as a fast one', ADMISSION, 'ACTIVE_MIN = 8', 'ACTIVE_MIN = 64'],
  ['a resume sends all pods', LINK, 'if (podDigests)', 'if (false)'],
  ['an outdated heartbeat causes a snapshot', LINK, 'heartbeat.storeGeneration === storeGeneration', 'false'],
  ['an outdated heartbeat causes a resume', HEARTBEATS, 'this.deps.desired.revision <', '0 <'],
  ['an agent that is behind does not resume', HEARTBEATS, 'this.onBehind();', ';'],
  [
    'a difference passes for the whole list',
    'schemas/messages/pod-difference',
    '{ ...position, pods }',
    '{ ...position, pods: added }',
  ],
  ['slow replies extend no budget', 'node-agent/node/reply-times', 'HEADROOM = 4', 'HEADROOM = 0'],
];

export const reconnectMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `reconnects: ${name}`,
  module: `${module}.js`,
  find,
  replace,
}));
