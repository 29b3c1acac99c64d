/** The mutations of the rules of healing. The healing simulation must detect each. */
import type { Mutation } from '../mutations.js';

const NEIGHBOR = 'node-agent/healing/neighbor.js';
const STARTER = 'node-agent/healing/spare-starter.js';
const ADDRESS = 'node-agent/healing/site-address.js';
const ENDPOINTS = 'node-agent/offline/local-endpoints.js';
const SLICE = 'node-agent/offline/correct-slice.js';
const CONTROLLER = 'actors/controllers/nodes/healing/';
const PLAN = `${CONTROLLER}spare-plan.js`;

const rules: readonly (readonly [name: string, module: string, find: string, replace: string])[] = [
  ['a machine without its agent is lost', NEIGHBOR, "answer === 'machine' ||", 'false ||'],
  ['a rebooted machine counts as alive', NEIGHBOR, "this.state !== 'lost' &&", ''],
  [
    'a neighbor that has never answered can be lost',
    NEIGHBOR,
    "if (this.state === 'unreached')\n            return;",
    '',
  ],
  ['a lost node keeps its endpoints', SLICE, '(isLost ||', '('],
  ['a spare starts at once', STARTER, 'START_AFTER_MS = 24_000', 'START_AFTER_MS = 6_000'],
  ['a booting node does not wait for its neighbor', STARTER, 'BOOT_WAIT_MS = 120_000', 'BOOT_WAIT_MS = 24_000'],
  ['a spare waits for a dead agent for ever', STARTER, 'AGENT_WAIT_MS = 600_000', 'AGENT_WAIT_MS = Infinity'],
  ['a spare ignores a paused primary', STARTER, '|| downMs >= waitMsFor(neighbor)', ''],
  ['a reboot forgets the started spares', STARTER, '|| this.started.has(uid)', ''],
  ['a spare never stops', STARTER, 'STOP_AFTER_MS = 60_000', 'STOP_AFTER_MS = Infinity'],
  ['a spare stops before its primary is ready', STARTER, '(wasStarted &&', '(!neighbor?.report && wasStarted &&'],
  ['a spare stops before it is drained', STARTER, 'DRAIN_MS = 6_000', 'DRAIN_MS = 0'],
  ['a spare is not held back', 'node-agent/pod/pod-worker.js', 'this.standby?.isStarted === false', 'false'],
  ['a spare waits for the registry', 'node-agent/pod/container-starter.js', 'isPulled ?', 'false ?'],
  ['the address stays with a dead node', ADDRESS, '&& unreportedMs < TAKE_AFTER_MS', ''],
  ['two holders keep the address', ADDRESS, 'isHeld && goesFirst', 'false'],
  ['a one-way cut leaves two holders', ADDRESS, '|| report.unheard.includes(this.node)', ''],
  ['nodes behind a firewall all take the address', ADDRESS, 'neighbors.size > 0 &&', 'false &&'],
  ['a pod with a volume gets a spare', `${CONTROLLER}spare-draft.js`, 'if (stateful)', 'if (false)'],
  ["a spare may be on its primary's node", `${CONTROLLER}spare-draft.js`, 'values: [node]', "values: ['none']"],
  ['a Recreate Deployment gets a spare', `${CONTROLLER}healing-views.js`, "=== 'Recreate'", "=== ''"],
  [
    'the annotation against spares is ignored',
    `${CONTROLLER}healing-views.js`,
    'NO_SPARE_ANNOTATION,',
    'STANDBY as NO_SPARE_ANNOTATION,',
  ],
  ['a node without its ingress proxy keeps the address', ADDRESS, 'fitness > this.#fitness', 'false'],
  ['the status ignores ingress proxies', `${CONTROLLER}site-survival.js`, 'lost.servesIngresses', 'false'],
  ['the status ignores a mute agent', NEIGHBOR, "'alive' && this.unreportedMs >= MUTE_AFTER_MS", "''"],
  ['a StatefulSet gets a spare', PLAN, "return 'only pods of", "return void 'only pods of"],
  ['a spare goes before its successor is ready', PLAN, '+ others < workload.replicas', '< 0'],
  [
    'a spare goes before all nodes know its successor',
    PLAN,
    'if (!takeVacancy(workload, site, standIns))',
    'if (!takeVacancy(workload, site, standIns)) remove.push(pod); else if (false)',
  ],
  ["a silent node's spare counts as dormant", `${CONTROLLER}site-healer.js`, 'isSilent ||', ''],
  ['a successor waits on the dead node', PLAN, 'if (hasTakenOver)', 'if (false)'],
  ['the spare of a node that is only offline is deleted', PLAN, '&& isMissed', ''],
  ['a spare outlives its successor', PLAN, '+ others < workload.replicas', '>= 0'],
  ["a dead node's pod is never replaced", PLAN, 'evict.push(primary)', ''],
  ['the status ignores workloads without a spare', `${CONTROLLER}site-survival.js`, '!own.some(isCover)', 'false'],
  ['an older agent is sent its spares', 'actors/node-links/node-object.js', 'isSpare(pod.metadata) &&', 'false &&'],
  ['a spare is bound to an older agent', 'actors/scheduler/facts/pod-request.js', 'isSpare(metadata) ?', 'false ?'],
  ['a dormant spare is published', 'actors/controllers/networking/endpoints/service-slices.js', '&& !isSpare(pod)', ''],
  ['an offline node gives its pods up', 'node-agent/housekeeping/fail-or-pause.js', 'if (isReplaceable)', 'if (true)'],
];

export const healingMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `healing: ${name}`,
  module,
  find,
  replace,
}));

const verdictRules: typeof rules = [
  ['a site evicts what frees nothing', 'node-agent/housekeeping/evictor.js', '!agent.machine.isInSite ||', 'true ||'],
  ['a site evicts what fits nowhere', 'node-agent/housekeeping/fail-or-pause.js', '!stop.needsFailure', 'false'],
  [
    'a removed image goes unnoticed',
    'node-agent/pod/pod-standby.js',
    'IMAGE_CHECK_MS = 5_000',
    'IMAGE_CHECK_MS = 600_000',
  ],
  ['a rollout drops the old spare', PLAN, 'if (heir)', 'if (false)'],
  ['an outdated spare does not wait for its successor', PLAN, '!awaitsSuccessor(primary, site)', 'true'],
  ['the status ignores host ports', `${CONTROLLER}site-survival.js`, 'hostPort === undefined', 'true'],
  ['the status ignores slow probes', `${CONTROLLER}site-survival.js`, '<= PROBE_SECONDS_MAX', '>= 0'],
  ['the status ignores a full disk', `${CONTROLLER}site-survival.js`, 'if (pressure)', 'if (false)'],
];

const LINK = { module: 'node-agent/healing/tcp-neighbor-link.js', test: 'unit/node-agent/healing/tcp-neighbor-link' };
const STARTED = { test: 'simulation/started-spares' };
const PLANNED = { module: PLAN, test: 'unit/actors/controllers/nodes/healing/spare-plan' };
const VERDICT = { test: 'simulation/site-verdict' };
const FEEDS = { module: ENDPOINTS, test: 'unit/node-agent/offline/saved-feeds' };

/** The simulated network has no keys, and its timing seldom shows the other rules. */
export const testedHealingMutations = [
  {
    name: "healing: a node misses its neighbor's return",
    module: ENDPOINTS,
    test: 'unit/node-agent/offline/corrected-slices',
    find: 'hasReturned === true &&',
    replace: 'false &&',
  },
  {
    name: 'healing: the status counts on a dead agent',
    module: `${CONTROLLER}site-survival.js`,
    test: 'unit/actors/controllers/nodes/healing/site-survival',
    find: 'lost.missed.includes(name)',
    replace: 'false',
  },
  ...verdictRules.map(([name, module, find, replace]) => ({
    ...VERDICT,
    name: `healing: ${name}`,
    module,
    find,
    replace,
  })),
  {
    ...STARTED,
    name: 'healing: a spare that was needed again retires early',
    module: `${CONTROLLER}site-healer.js`,
    find: '!retiring.has(spare)',
    replace: 'false',
  },
  { ...PLANNED, name: "healing: a silent node's orphan delays new spares", find: "!== 'Unknown'", replace: "!== ''" },
  { ...PLANNED, name: 'healing: a serving spare outside its site is deleted', find: '?? mayServe', replace: '' },
  {
    ...PLANNED,
    name: 'healing: a mistyped label deletes the spare of a silent node',
    find: '|| site.views.isSilent(pod.node)',
    replace: '',
  },
  {
    ...PLANNED,
    name: 'healing: a spare outside its site never retires',
    find: 'primary.isReady &&',
    replace: 'false &&',
  },
  {
    name: 'healing: one failed renewal moves the address',
    module: ADDRESS,
    test: 'unit/node-agent/healing/site-address',
    find: 'this.#failedMs = Number.NEGATIVE_INFINITY;',
    replace: '',
  },
  {
    ...STARTED,
    name: 'healing: tolerant successors are evicted in a loop',
    module: `${CONTROLLER}site-healer.js`,
    find: '!pod.wasReady &&',
    replace: 'false &&',
  },
  {
    name: 'healing: a node that cannot assign the address claims it in a loop',
    module: ADDRESS,
    test: 'unit/node-agent/healing/site-address',
    find: '< UNFIT_MS',
    replace: '< 0',
  },
  {
    ...FEEDS,
    name: "healing: the control plane overrules an offline neighbor's report",
    find: '|| report.isDetached',
    replace: '',
  },
  {
    ...STARTED,
    name: 'healing: a started spare is preempted',
    module: 'actors/scheduler/facts/scheduling-views.js',
    find: 'boundPriorityOf(pod)',
    replace: 'spec.priority',
  },
  {
    ...STARTED,
    name: 'healing: spares pile up outside a quota',
    module: PLAN,
    find: '!findDelay(pod, site)',
    replace: 'true',
  },
  {
    ...STARTED,
    name: 'healing: Recreate does not wait for a spare',
    module: 'actors/controllers/workloads/deployment-controller.js',
    find: 'sparesOf(replicaSetUid)',
    replace: '',
  },
  { ...LINK, name: 'healing: any report is believed', find: 'isAuthentic ?', replace: 'true ?' },
  {
    ...LINK,
    name: 'healing: anyone gets a report',
    find: "startsWith(message, macOf(secret, 'request', request))",
    replace: 'true',
  },
  {
    ...LINK,
    name: 'healing: a recorded report is believed',
    find: 'random.bytes(NONCE_BYTES)',
    replace: 'Buffer.alloc(16)',
  },
  {
    ...FEEDS,
    name: 'healing: a spare gets no traffic during an unnoticed outage',
    find: 'isSpare === true',
    replace: 'false',
  },
  {
    ...FEEDS,
    name: "healing: a neighbor's deleted pod keeps its endpoint",
    module: SLICE,
    find: 'isComplete &&',
    replace: 'false &&',
  },
  {
    name: "healing: the first node back gets its neighbor's pods",
    module: 'actors/controllers/nodes/sites/site-eviction-controller.js',
    test: 'unit/actors/controllers/nodes/sites/site-eviction-controller',
    find: 'hasReturned &&',
    replace: 'false &&',
  },
];
