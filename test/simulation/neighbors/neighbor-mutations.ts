/** The mutations of the rules by which nodes watch each other. */
import type { Mutation } from '../mutations.js';
import type { TestedMutation } from '../tested-mutations.js';

const HEALING = 'node-agent/healing/';
const PATH = `${HEALING}path-watch.js`;
const NEIGHBOR = `${HEALING}neighbor.js`;
const PODS = `${HEALING}pod-probes.js`;
const OWN = `${HEALING}own-pods.js`;
const VIEWS = `${HEALING}node-views.js`;
const DISTANT = `${HEALING}distant-nodes.js`;
const UNATTENDED = `${HEALING}unattended-nodes.js`;
const SLICES = 'node-agent/offline/corrected-slices.js';

const rules: readonly (readonly [name: string, module: string, find: string, replace: string])[] = [
  ['a broken path keeps its traffic', PATH, 'UNANSWERED_MAX = 11', 'UNANSWERED_MAX = 100'],
  ['a few lost packets break a path', PATH, 'UNANSWERED_MAX = 11', 'UNANSWERED_MAX = 2'],
  ['a flapping path returns at once', PATH, 'PROBATION_MAX_MS = 32_000', 'PROBATION_MAX_MS = 2_000'],
  ['a path is probed on one port only', PATH, 'unanswered > 0 ||', ''],
  ['a node that forwards nothing keeps its traffic', PATH, '? forwarded : all', '? all : all'],
  ['a Service loses its last endpoint', SLICES, '? remaining : doubtful', '? remaining : remaining'],
  ['a frozen machine keeps its traffic', NEIGHBOR, "judge(answer === 'hung')", 'judge(false)'],
  ['a server that ignores the probe has failed', PODS, "isAgentHung ? 'fail'", "true ? 'fail'"],
  [
    'pods that a policy hides have failed',
    NEIGHBOR,
    'UNPROVEN_LOST_AFTER_MS = 20_000',
    'UNPROVEN_LOST_AFTER_MS = 6_000',
  ],
  ['a closed port looks like a dead node', NEIGHBOR, "|| this.#path?.state === 'open'", ''],
  ['pods that answer do not count', NEIGHBOR, "return pods === 'answer'", 'return false'],
  ['a node keeps using its own dead pods', OWN, 'await this.#probed.probe()', ''],
  ['dead pods stay Ready', OWN, 'kept ? isLost', 'false ? isLost'],
  ['pods without an agent lose their traffic', VIEWS, "neighbor.pods.withAnswer('answers')", '[]'],
  ['hidden pods without an agent lose their traffic', VIEWS, '!gone.includes(address)', 'false'],
  ["a site's pods without an agent lose their traffic", VIEWS, 'isDetached: true', ''],
  ['a pod that answers gets a spare', `${HEALING}spare-starter.js`, '&& !answers(neighbor, primaryUid)', ''],
  ['an offline node misses the loss of its runtime', `${HEALING}site-healing.js`, 'machine.checkRuntime()', '0'],
  ['a large cluster ignores distant deaths', DISTANT, 'WITNESSES_MIN = 2', 'WITNESSES_MIN = 7'],
  ['one witness withdraws a node everywhere', DISTANT, 'WITNESSES_MIN = 2', 'WITNESSES_MIN = 1'],
  ['a large cluster withdraws pods without an agent', UNATTENDED, 'VOUCH_AFTER_MS = 8_000', 'VOUCH_AFTER_MS = 60_000'],
  ['a node that is cut off keeps distant pods', VIEWS, 'isCutOff ? group', 'false ? group'],
  ['each node of a large cluster watches all', `${HEALING}choose-neighbors.js`, '<= SITE_NODES_MAX', '<= Infinity'],
];

export const neighborMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `neighbors: ${name}`,
  module,
  find,
  replace,
}));

const CORRECTED = { module: SLICES, test: 'unit/node-agent/offline/corrected-slices' };
const WITNESSES = { test: 'unit/node-agent/healing/distant-nodes' };
const ALONE = { test: 'simulation/lost-runtime' };
const PROBES = { test: 'unit/node-agent/healing/probes' };

/** The simulated Services have one slice and one port, and no simulated agent lies. */
export const testedNeighborMutations: readonly TestedMutation[] = [
  {
    ...ALONE,
    name: 'neighbors: an agent that starts without its runtime leaves its pods Ready',
    module: 'actors/controllers/nodes/node-lifecycle-controller.js',
    find: 'if (lacksRuntime)',
    replace: 'if (false)',
  },
  {
    ...ALONE,
    name: 'neighbors: a pod that nothing observes stays Ready',
    module: OWN,
    find: 'UNOBSERVED_AFTER_MS = 30_000',
    replace: 'UNOBSERVED_AFTER_MS = 300_000',
  },
  {
    ...ALONE,
    name: 'neighbors: a single node keeps its dead pods Ready',
    module: 'node-agent/node/lazy-healing.js',
    find: '||= agent.machine.connected',
    replace: '||= false',
  },
  {
    ...CORRECTED,
    name: "neighbors: a slice ignores its Service's others",
    find: '?.some(serves)',
    replace: '&& false',
  },
  {
    ...CORRECTED,
    name: 'neighbors: a change of another slice is missed',
    find: 'keys.some(mayMatter)',
    replace: 'false',
  },
  {
    ...WITNESSES,
    name: 'neighbors: witnesses can withdraw most of a cluster',
    module: DISTANT,
    find: '> LOST_SHARE_MAX * groupSize',
    replace: '< 0',
  },
  {
    ...WITNESSES,
    name: 'neighbors: a witness that is cut off is believed',
    module: 'schemas/messages/peer-feed.js',
    find: 'findings?.isCutOff',
    replace: 'false',
  },
  {
    name: 'neighbors: routes stay missing after a link flap',
    test: 'unit/node-agent/network/machines/machine-paths',
    module: 'node-agent/network/machines/machine-paths.js',
    find: 'REPAIR_ATTEMPTS_MAX = 30',
    replace: 'REPAIR_ATTEMPTS_MAX = 1',
  },
  {
    name: 'neighbors: a node vouches for a neighbor whose pod has failed',
    test: 'unit/node-agent/healing/unattended-nodes',
    module: UNATTENDED,
    find: '!neighbor.pods.allAnswer',
    replace: 'false',
  },
  {
    ...PROBES,
    name: 'neighbors: pods do not vouch for a path',
    module: PATH,
    find: 'PODS_ASKED = 3',
    replace: 'PODS_ASKED = 0',
  },
  {
    ...PROBES,
    name: 'neighbors: one lost probe withdraws a pod',
    module: PODS,
    find: 'UNANSWERED_MAX = 3',
    replace: 'UNANSWERED_MAX = 1',
  },
  {
    ...PROBES,
    name: 'neighbors: a stopped pod waits for a runtime that is down',
    module: NEIGHBOR,
    find: "&& state === 'unready'",
    replace: '&& false',
  },
];
