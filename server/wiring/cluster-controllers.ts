/** The controllers of a cluster. Embedded and multi-process clusters run the same ones. */
import { controllerShards } from '../../actors/controllers/registry.js';
import { Heartbeats } from '../../actors/node-links/heartbeats.js';
import { RemoteApis } from '../../runtime/aggregation/remote-apis.js';
import { RemoteServers } from '../../runtime/aggregation/remote-servers.js';
import { KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { ControllerShard } from '../../runtime/reconcile/controller-shard.js';
import { NamespaceGuards } from '../../runtime/reconcile/namespace-guards.js';
import { NodeFolders } from '../../runtime/reconcile/node-folders.js';
import type { SnapshotStore } from '../../runtime/snapshots/snapshot-store.js';
import { UsageReader } from '../../runtime/usage/usage-reader.js';
import type { ClusterFacts } from './cluster-actors.js';
import type { Wiring } from './wiring.js';

export function clusterControllers(wiring: Wiring, facts: ClusterFacts): readonly ControllerShard[] {
  const { rangesSeed, tokens, csrSigner, frontProxy, podRanges, balancerPool, nodeGraceMs } = facts;
  return controllerShards({
    kinds: wiring.get(KindCatalog),
    heartbeats: wiring.get(Heartbeats),
    folders: new NodeFolders(wiring.ports.bus),
    usage: wiring.get(UsageReader),
    records: wiring.ports.store,
    tokens,
    authority: csrSigner,
    apis: wiring.get(RemoteApis),
    servers: wiring.get(RemoteServers),
    frontProxy,
    get caCertificatePem() {
      return facts.caCertificatePem;
    },
    rangesSeed,
    podRanges,
    balancerPool,
    nodeGraceMs,
    namespaceGuards: new StoreNamespaceGuards(wiring.ports.store),
  });
}

/** Sets a guard for a namespace's UID in a type's store, after which creates in that namespace are rejected. */
export class StoreNamespaceGuards extends NamespaceGuards {
  constructor(private readonly store: SnapshotStore) {
    super();
  }

  close(type: string, namespaceUid: string): Promise<void> {
    return this.store.setGuards(type, new Map([[`closed/${namespaceUid}`, '1']]));
  }

  open(type: string, namespaceUid: string): Promise<void> {
    return this.store.setGuards(type, new Map([[`closed/${namespaceUid}`, null]]));
  }
}
