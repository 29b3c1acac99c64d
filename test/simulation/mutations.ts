/**
 * Mutations, each of which removes one rule. A simulation that does not detect them would not detect a bug either. They
 * are applied to compiled modules as these are loaded.
 */
export interface Mutation {
  readonly name: string;
  /** Relative to the build directory. */
  readonly module: string;
  /** Occurs exactly once in the compiled module. */
  readonly find: string;
  readonly replace: string;
}

export const mutations: readonly Mutation[] = [
  {
    name: 'a write is acknowledged before it is flushed',
    module: 'runtime/snapshots/memory-store.js',
    find: 'this.#queue.add(afterMs, () => {\n            for (const [type, decision] of decisions) {',
    replace:
      'answer(new Map(decisions.map(([type, made]) => [type, made instanceof Error ? made : made.outcomes]))); this.#queue.add(afterMs, () => {\n for (const [type, decision] of decisions) {',
  },
  {
    name: 'a precondition on the resourceVersion is not looked at',
    module: 'actors/resources/preconditions.js',
    find: 'if (resourceVersion && resourceVersion !== current.resourceVersion)\n        return new ConflictError(about);',
    replace: '',
  },
  {
    name: 'a bidder does not reserve what it was awarded',
    module: 'actors/scheduler/bidding/bidder-actor.js',
    find: 'this.#ledger.reserve(pod.uid, pod.node, request);',
    replace: '',
  },
  {
    name: 'room that becomes free wakes no waiting pod',
    module: 'actors/scheduler/auction/auctioneer-actor.js',
    find: 'this.#pending.wakeNominated(before.node);\n        this.#wake(cause.podRemoved);',
    replace: '',
  },
  {
    name: 'a resumed watch does not read the log',
    module: 'gateway/watch/watch.js',
    find: 'if (watcher.revision === newest)',
    replace: 'watcher.advanceTo(this.#cache.storeGeneration, newest);\n if (true)',
  },
  {
    name: 'a list is continued only as far back as memory reaches',
    module: 'runtime/views/type-cache.js',
    find: 'if (!(await this.#readPast(past)))\n                return undefined;',
    replace: 'return undefined;',
  },
  {
    name: 'a heartbeat does not find that an agent was not told',
    module: 'actors/node-links/pod-feed.js',
    find: ' || this.#position.hasGapAt(revision)',
    replace: '',
  },
  {
    name: 'a change for all agents that one of them has missed is not found',
    module: 'actors/node-links/feeds/feed-repair.js',
    find: 'this.#behind.set(node, position);',
    replace: "if (position === '') this.#behind.set(node, position);",
  },
  {
    name: 'an agent obeys changes that do not follow what it knows',
    module: 'node-agent/feeds/feed-copy.js',
    find: 'if (after !== this.#position)',
    replace: 'if (false)',
  },
  {
    name: 'a report that was refused is not made again',
    module: 'node-agent/node/status-reporter.js',
    find: 'this.options.clock.after(agentLimits.reconnectMaxMs, () => {',
    replace: 'void (() => {',
  },
  {
    name: 'an object that leaves a selector is not told',
    module: 'gateway/selection.js',
    find: "return before ? 'DELETED' : undefined;",
    replace: "return kind === 'deleted' ? 'DELETED' : undefined;",
  },
  {
    name: 'an agent leaves what nobody wants',
    module: 'node-agent/node/adoption.js',
    find: 'const orphans = [...this.#found].filter(([uid]) => !isWanted(uid));',
    replace: 'const orphans = [];',
  },
  {
    name: 'a pod that keeps to its request is evicted before one that exceeds its own',
    module: 'node-agent/housekeeping/eviction-order.js',
    find: 'Number(b.exceeds) - Number(a.exceeds) ||',
    replace: '',
  },
  {
    name: 'images go that containers have',
    module: 'node-agent/housekeeping/unused-images.js',
    find: '.filter(({ id }) => !inUse.has(id))',
    replace: '',
  },
  {
    name: 'a machine that has enough again still says that it has not',
    module: 'node-agent/housekeeping/node-housekeeping.js',
    find: 'this.#pressures.delete(pressure);',
    replace: '{}',
  },
  {
    name: 'dependents of an owner that is gone are left',
    module: 'actors/controllers/cleanup/garbage-collector.js',
    find: 'for (const { type: other, item } of this.#dependentsOf(before.uid))\n                this.#enqueue(other, item.key);',
    replace: '',
  },
  {
    name: 'a node is served without a look at what others bound to it',
    module: 'actors/scheduler/bidding/bidder-actor.js',
    find: "for (const pod of this.#pods.by('node', node))\n                this.#observe(pod);",
    replace: '',
  },
  {
    name: 'a namespace ends before what is in it',
    module: 'actors/controllers/namespaces/namespace-controller.js',
    find: 'isEmpty(remains) && this.remote.unavailable.length === 0',
    replace: 'true',
  },
  {
    name: 'a controller takes the end of a pod for granted',
    module: 'actors/controllers/workloads/pod-control.js',
    find: "client.delete('pods', key, { preconditions: { uid } })",
    replace: "client.delete('pods', key, { preconditions: { uid }, gracePeriodSeconds: 0 })",
  },
  {
    name: 'a rollout of a DaemonSet does not count the nodes that are without already',
    module: 'actors/controllers/workloads/daemon-set/daemon-rollout.js',
    find: 'limit - down.length',
    replace: 'limit',
  },
  {
    name: 'a DaemonSet puts new pods beside all old ones at once',
    module: 'actors/controllers/workloads/daemon-set/daemon-rollout.js',
    find: 'Math.max(0, limit - inProgress)',
    replace: 'useful.length',
  },
  {
    name: 'a Deployment adds all new pods at once',
    module: 'actors/controllers/workloads/rollout-math.js',
    find: 'maxSurgeOf(deployment) - totalReplicas(all)',
    replace: 'replicas',
  },
  {
    name: 'a Deployment takes old pods away before new ones are available',
    module: 'actors/controllers/workloads/rollout-steps.js',
    find: 'available - minAvailable, replicasOf',
    replace: 'available, replicasOf',
  },
  {
    name: 'a ReplicaSet does not count pods that are on their way',
    module: 'actors/controllers/workloads/replicas.js',
    find: 'const active = pods.filter(isActive);',
    replace: 'const active = pods.filter((pod) => isActive(pod) && pod.ready);',
  },
  {
    name: 'a StatefulSet updates pods below its partition',
    module: 'actors/controllers/workloads/stateful-set/stateful-decision.js',
    find: 'position >= partitionOf(owner)',
    replace: 'true',
  },
  {
    name: 'a StatefulSet in order makes a pod before the last one serves',
    module: 'actors/controllers/workloads/stateful-set/stateful-decision.js',
    find: 'isServing(pod, seen) || !isOrdered(seen.owner)',
    replace: 'true',
  },
  {
    name: 'a StatefulSet updates a pod before the last one serves',
    module: 'actors/controllers/workloads/stateful-set/stateful-decision.js',
    find: 'if (!isServing(pod, seen))\n            return;',
    replace: '',
  },
  {
    name: 'pods of a node that is gone are left',
    module: 'actors/controllers/cleanup/pod-garbage-collector.js',
    find: 'await this.#removeOrphans(nodes, client);',
    replace: '',
  },
  {
    name: 'the rules of a machine do not follow the pods of Services',
    module: 'node-agent/network/services/service-follower.js',
    find: 'this.#slices.onChange((keys) => this.#wake(keys.flatMap((key) => this.#slicesOf.update(key))));',
    replace: '',
  },
];
