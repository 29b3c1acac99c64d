/** Mutations of the rules for routed pods and sharded controllers. The full simulation must detect each. */
import type { Mutation } from '../mutations.js';

export const routingMutations: readonly Mutation[] = [
  {
    name: 'a host trusts the revisions that a sender skipped for other routes',
    module: 'runtime/views/routed-type.js',
    find: 'covers(BigInt(message.routes), this.#current)',
    replace: 'true',
  },
  {
    name: 'a reader does not wait until its routes are loaded',
    module: 'runtime/views/routed-type.js',
    find: '!covers(this.#complete, routes) &&',
    replace: 'false &&',
  },
  {
    name: 'pods are not routed by node',
    module: 'runtime/views/pod-routes.js',
    find: "return hasNode(routes, selectables.fields['spec.nodeName']);",
    replace: 'return false;',
  },
  {
    name: 'a node link takes a pod that is missing from its routes for bound',
    module: 'actors/node-links/pod-reports.js',
    find: 'return pod?.metadata.uid === uid && !pod.spec.nodeName;',
    replace: 'return false;',
  },
  {
    name: 'a node link that was dropped while it started displaces its successor',
    module: 'actors/node-links/pod-feed.js',
    find: 'abandoned.throwIfAborted();',
    replace: '',
  },
  {
    name: 'a node link that was dropped during a registration answers without pods',
    module: 'actors/node-links/pod-feed.js',
    find: 'this.assertHeld();',
    replace: '',
  },
  {
    name: 'a shard of a controller reconciles all namespaces',
    module: 'runtime/reconcile/namespace-shard.js',
    find: 'return last.slot === this.slot;',
    replace: 'return true;',
  },
  {
    name: 'controllers start while another host runs them under another shard count',
    module: 'runtime/shards/shard-count-changes.js',
    find: 'controllerShards !== membership.controllerShards',
    replace: 'false',
  },
  {
    name: 'a cache returns a summary for a pod',
    module: 'runtime/views/type-cache.js',
    find: 'isSummaryEntry(entry) ? undefined : entry',
    replace: 'entry',
  },
  {
    name: 'a cache reports summaries to readers of whole pods',
    module: 'runtime/views/type-cache.js',
    find: 'seesSummaries ? changes : whole',
    replace: 'changes',
  },
  {
    name: 'a load keeps the summary of a pod that is now needed whole',
    module: 'runtime/views/route-changes.js',
    find: 'state === whole ||',
    replace: '',
  },
  {
    name: 'the pods of dropped routes stay in the cache',
    module: 'runtime/views/routed-type.js',
    find: 'await feed.dropOthers(current);',
    replace: ';',
  },
  {
    name: 'a load leaves out the pods of added nodes',
    module: 'runtime/views/pod-routes.js',
    find: 'among(NAMESPACE_ROUTES, NODE_ROUTES)',
    replace: '[]',
  },
  {
    name: 'a host accepts a summary of a pod that it needs whole',
    module: 'runtime/views/routed-type.js',
    find: 'message.entries.filter(isUsable)',
    replace: 'message.entries',
  },
  {
    name: 'loads and log reads give no summaries',
    module: 'runtime/views/pod-routes.js',
    find: '!covers(routes, SUMMARIES)',
    replace: 'true',
  },
  {
    name: 'a sender skips the pods that it should summarize',
    module: 'runtime/host/change-publisher.js',
    find: 'wantsSummaries && entry.bytes',
    replace: 'false',
  },
  {
    name: 'the guard of a type does not record that it is divided by namespace',
    module: 'runtime/shards/placement.js',
    find: '`${count} by namespace`',
    replace: 'String(count)',
  },
  {
    name: 'workloads are placed apart from their controllers',
    module: 'runtime/shards/placement.js',
    find: 'controllerShards > 1 && layout.isByNamespace(type)',
    replace: 'false',
  },
];
