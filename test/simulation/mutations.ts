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
    name: 'the resourceVersion precondition is ignored',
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
    name: 'freed capacity wakes no pending pod',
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
    name: 'a paginated list can be continued only from memory',
    module: 'runtime/views/type-cache.js',
    find: 'if (!(await this.#readPast(past)))\n                return undefined;',
    replace: 'return undefined;',
  },
  {
    name: 'a writer does not pin the entry that it replaces',
    module: 'runtime/host/live-resource-context.js',
    find: 'current?.pin?.();',
    replace: ';',
  },
  {
    name: 'a pinned entry is unloaded',
    module: 'runtime/views/cache-entry.js',
    find: " || this.#use === 'pinned'",
    replace: '',
  },
  {
    name: 'a heartbeat does not detect that an agent missed a pod change',
    module: 'actors/node-links/pod-feed.js',
    find: ' || this.#position.hasGapAt(revision)',
    replace: '',
  },
  {
    name: 'a missed feed update is not repaired',
    module: 'actors/node-links/feeds/feed-repair.js',
    find: 'this.#behind.set(node, position);',
    replace: "if (position === '') this.#behind.set(node, position);",
  },
  {
    name: 'an agent applies feed changes after a gap',
    module: 'node-agent/feeds/feed-copy.js',
    find: 'if (after !== this.#position)',
    replace: 'if (false)',
  },
  {
    name: 'a rejected status report is not retried',
    module: 'node-agent/node/status-reporter.js',
    find: 'this.options.clock.after(agentLimits.reconnectMaxMs, () => {',
    replace: 'void (() => {',
  },
  {
    name: 'an object that stops matching a selector sends no DELETED event',
    module: 'gateway/selection.js',
    find: "return before ? 'DELETED' : undefined;",
    replace: "return kind === 'deleted' ? 'DELETED' : undefined;",
  },
  {
    name: 'an agent does not remove orphaned pods',
    module: 'node-agent/node/adoption.js',
    find: 'const orphans = [...this.#found].filter(([uid]) => !isWanted(uid));',
    replace: 'const orphans = [];',
  },
  {
    name: 'eviction ignores whether a pod exceeds its request',
    module: 'node-agent/housekeeping/eviction-order.js',
    find: 'Number(b.exceeds) - Number(a.exceeds) ||',
    replace: '',
  },
  {
    name: 'images that containers use are deleted',
    module: 'node-agent/housekeeping/unused-images.js',
    find: '.filter(({ id }) => !inUse.has(id))',
    replace: '',
  },
  {
    name: 'a node pressure condition is never cleared',
    module: 'node-agent/housekeeping/node-housekeeping.js',
    find: 'this.#pressures.delete(pressure);',
    replace: '{}',
  },
  {
    name: 'dependents of a deleted owner are not collected',
    module: 'actors/controllers/cleanup/garbage-collector.js',
    find: 'for (const { type: other, item } of this.#dependentsOf(before.uid))\n                this.#enqueue(other, item.key);',
    replace: '',
  },
  {
    name: 'a bidder ignores pods that others bound to a node',
    module: 'actors/scheduler/bidding/bidder-actor.js',
    find: "for (const pod of this.#pods.by('node', node))\n                this.#observe(pod);",
    replace: '',
  },
  {
    name: 'a namespace is deleted before its contents',
    module: 'actors/controllers/namespaces/namespace-controller.js',
    find: 'isEmpty(remains) && this.remote.unavailable.length === 0',
    replace: 'true',
  },
  {
    name: 'a controller deletes pods without waiting for them to terminate',
    module: 'actors/controllers/workloads/pod-control.js',
    find: "client.delete('pods', key, { preconditions: { uid } })",
    replace: "client.delete('pods', key, { preconditions: { uid }, gracePeriodSeconds: 0 })",
  },
  {
    name: 'a DaemonSet rollout ignores nodes that are already unavailable',
    module: 'actors/controllers/workloads/daemon-set/daemon-rollout.js',
    find: 'limit - down.length',
    replace: 'limit',
  },
  {
    name: 'a DaemonSet exceeds maxSurge',
    module: 'actors/controllers/workloads/daemon-set/daemon-rollout.js',
    find: 'Math.max(0, limit - inProgress)',
    replace: 'useful.length',
  },
  {
    name: 'a Deployment exceeds maxSurge',
    module: 'actors/controllers/workloads/rollout-math.js',
    find: 'maxSurgeOf(deployment) - totalReplicas(all)',
    replace: 'replicas',
  },
  {
    name: 'a Deployment deletes old pods before new ones are available',
    module: 'actors/controllers/workloads/rollout-steps.js',
    find: 'available - minAvailable, replicasOf',
    replace: 'available, replicasOf',
  },
  {
    name: 'a ReplicaSet does not count pending pods',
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
    name: 'an ordered StatefulSet creates a pod before the previous one is available',
    module: 'actors/controllers/workloads/stateful-set/stateful-decision.js',
    find: 'isServing(pod, seen) || !isOrdered(seen.owner)',
    replace: 'true',
  },
  {
    name: 'a StatefulSet updates a pod before the previous one is available',
    module: 'actors/controllers/workloads/stateful-set/stateful-decision.js',
    find: 'wanted.filter(({ pod }) => isDown(pod)).length',
    replace: '0',
  },
  {
    name: 'pods of a deleted node are not collected',
    module: 'actors/controllers/cleanup/pod-garbage-collector.js',
    find: 'await this.#removeOrphans(nodes, client);',
    replace: '',
  },
  {
    name: 'the Service rules of a node ignore endpoint changes',
    module: 'node-agent/network/services/service-follower.js',
    find: 'this.#slices.onChange((keys) => this.#wake(keys.flatMap((key) => this.#slicesOf.update(key))));',
    replace: '',
  },
];
