/** Mutations of the rules for routed pods and sharded controllers. The full simulation must detect each. */
import type { Mutation } from '../mutations.js';

export const routingMutations: readonly Mutation[] = [
  {
    name: 'a host trusts the revisions that a sender skipped for other routes',
    module: 'runtime/views/routed-pods.js',
    find: 'covers(BigInt(message.routes), this.#current)',
    replace: 'true',
  },
  {
    name: 'a reader does not wait until its routes are loaded',
    module: 'runtime/views/routed-pods.js',
    find: '!covers(this.#complete, routes) &&',
    replace: 'false &&',
  },
  {
    name: 'pods are not routed by node',
    module: 'runtime/views/pod-routes.js',
    find: "return isOwn(selectables.fields['spec.nodeName']);",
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
];
