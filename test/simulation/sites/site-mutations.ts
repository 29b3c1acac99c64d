/** The mutations of the disconnection policies and of image pulls. The site simulation must detect each. */
import type { Mutation } from '../mutations.js';

const HEALTH = 'actors/controllers/nodes/node-health.js';
const LEASE = 'node-agent/node/pod-lease.js';
const STOP = 'actors/controllers/nodes/sites/stop-policy.js';
const REPLACE = 'actors/controllers/nodes/sites/replace-policy.js';
const REPLACEABLE = 'actors/controllers/nodes/sites/replaceable.js';
const PULLS = 'actors/controllers/workloads/image-pulls/pull-plan.js';

const rules: readonly (readonly [name: string, module: string, find: string, replace: string])[] = [
  ['taints evict the pods of a site', HEALTH, "site !== undefined && effect === 'NoExecute'", 'false'],
  [
    'a silent site counts as a fault of the control plane',
    HEALTH,
    'all.filter(({ site }) => site === undefined)',
    'all.splice(0)',
  ],
  ['an agent does not stop its pods', 'node-agent/node/stop-disconnected.js', 'if (worker.stopped)', 'if (true)'],
  [
    'an agent starts its pods after an offline reboot',
    LEASE,
    'isGranted: saved.leftMs > 0',
    'isGranted: true, ...(saved.leftMs === 0 && { untilMs: 1e8 })',
  ],
  ['a restart of the agent renews its pod lease', LEASE, '+ saved.leftMs', '+ saved.seconds * 1000'],
  [
    'the pod lease counts on the wall clock',
    LEASE,
    'this.deps = deps;',
    'this.deps = { ...deps, clock: { ...deps.clock, monotonic: deps.clock.now } };',
  ],
  [
    'a released pod lease stays confirmed',
    'actors/node-links/sites/grant-pod-lease.js',
    'await recordPodLease(link, seconds);',
    'await recordPodLease(link, request.seconds);',
  ],
  [
    'pods are replaced although their agent has not confirmed Stop',
    'actors/controllers/node-view.js',
    'Number(annotations?.[LEASE_SECONDS_ANNOTATION])',
    'Number(annotations?.[LEASE_SECONDS_ANNOTATION] ?? 1)',
  ],
  [
    'a delay that was shortened offline applies',
    STOP,
    'Math.max(podLease.seconds, site.afterSeconds)',
    'site.afterSeconds',
  ],
  ['Stop does not wait for the grace period', STOP, '(leaseSeconds, graceSeconds)', '(leaseSeconds, 0)'],
  [
    'Stop waits on the wall clock',
    STOP,
    'this.context = context;',
    'this.context = { ...context, clock: { ...context.clock, monotonic: context.clock.now } };',
  ],
  ['Replace does not wait', REPLACE, 'site.afterSeconds *', '0 *'],
  ['Replace ignores the dry run', REPLACE, 'hasRoom &&', ''],
  ['Replace evicts several pods for one free place', REPLACE, 'if (this.#awaitsReplacement())', 'if (false)'],
  ['Replace evicts a pod whose template names its node', REPLACEABLE, '?.template?.spec?.nodeName', '?.nothing'],
  [
    'Replace evicts the pods of a StatefulSet',
    REPLACEABLE,
    "['v1/ReplicationController', 'replicationcontrollers']",
    "['apps/v1/StatefulSet', 'statefulsets.apps']",
  ],
  ['a rollout does not wait for the pull', PULLS, 'pod.pull?.isPulled', 'true'],
  ['the pod of a silent node does not wait for its image', PULLS, 'pod.containersReady', 'pod.ready'],
  ['a failed pull counts as done', 'node-agent/pod/pre-pull.js', 'return this.#fail(job,', 'void (job,'],
];

export const siteMutations: readonly Mutation[] = rules.map(([name, module, find, replace]) => ({
  name: `sites: ${name}`,
  module,
  find,
  replace,
}));
