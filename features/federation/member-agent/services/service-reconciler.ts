/** Reconciles one multi-cluster Service in the member: the status of its export, and all objects of its import. */
import { StatusError } from '../../../../schemas/errors.js';
import { AGENT_NAMESPACE } from '../../../../schemas/federation/membership.js';
import { type MergedService, mergeExports } from '../../../../schemas/multicluster/merge-exports.js';
import {
  derivedNameOf,
  IMPORT_LABEL,
  SOURCE_CLUSTER_LABEL,
} from '../../../../schemas/multicluster/multicluster-service.js';
import { conditionOf } from '../../../../schemas/meta/conditions.js';
import {
  type Condition,
  keyOf,
  keyOfObject,
  type ObjectKey,
  type Service,
  splitKey,
} from '../../../../schemas/meta/object.js';
import { messageOf } from '../work-status.js';
import { type ClusterView, isImported } from './cluster-view.js';
import { gatewayPortsOf, importEndpointsOf, type Obstacle } from './import-endpoints.js';
import { ImportObjects } from './import-objects.js';
import type { KnownPeers } from './known-peers.js';
import type { ObjectWriter } from './object-writer.js';
import type { OwnExports } from './own-exports.js';
import type { OwnGateway } from './own-gateway.js';
import type { PeerHealth } from './peer-health.js';
import { exportConditions, importConditions } from './service-conditions.js';

export interface ServiceReconcilerDependencies {
  readonly name: string;
  readonly view: ClusterView;
  readonly own: OwnExports;
  readonly peers: KnownPeers;
  readonly health: PeerHealth;
  readonly gateway: OwnGateway;
  readonly writer: ObjectWriter;
  /** Whether the hub has stored the export. Undefined until the hub has answered. */
  readonly isStored: (key: ObjectKey) => boolean | undefined;
}

const taken = (kind: string, key: ObjectKey) =>
  new StatusError(409, 'AlreadyExists', `the ${kind} ${key} exists, and does not belong to the federation: delete it`);

export class ServiceReconciler {
  constructor(private readonly deps: ServiceReconcilerDependencies) {}

  /** The view must be loaded. */
  async reconcile(key: ObjectKey): Promise<void> {
    const { name: cluster, view, own, peers } = this.deps;
    const service = own.get(key)?.service;
    const hasNamespace = view.namespaces.items.has(splitKey(key).namespace!);
    const merged = hasNamespace
      ? mergeExports([...(service ? [{ cluster, service }] : []), ...peers.exportsOf(key)])
      : undefined;
    if (hasNamespace) await this.#reportExport(key, merged);
    await (merged ? this.#import(key, merged) : this.#remove(key));
  }

  async #reportExport(key: ObjectKey, merged: MergedService | undefined): Promise<void> {
    const { name, view, own, gateway, writer, isStored } = this.deps;
    const [object, exported] = [view.exports.items.get(key), own.get(key)];
    if (!object || !exported) return;
    const wasStored = conditionOf<Condition>(object['status']?.conditions, 'Ready')?.status === 'True';
    const facts = {
      isPublished: own.published.has(key),
      isStored: isStored(key) ?? wasStored,
      cluster: name,
      isBarred: this.#isBarred(key),
      gatewayProblem: gateway.problem,
    };
    await writer.setStatus(object, exportConditions(exported, merged, facts));
  }

  #isBarred(key: ObjectKey): boolean {
    const { name, peers } = this.deps;
    return peers.all.get(name)?.barred.includes(splitKey(key).namespace!) ?? false;
  }

  async #remove(key: ObjectKey): Promise<void> {
    const { view, gateway, writer } = this.deps;
    for (const objects of [view.imports, view.services, view.slices])
      for (const object of objects.in(key)) if (isImported(object)) await writer.delete(object);
    writer.forget(key);
    await gateway.listen(key, []);
  }

  async #import(key: ObjectKey, merged: MergedService): Promise<void> {
    const { view, writer } = this.deps;
    const found = view.imports.items.get(key);
    if (found && !isImported(found)) throw taken('ServiceImport', key);
    const objects = new ImportObjects(key, merged, view.namespaces.items.get(AGENT_NAMESPACE));
    let derived = view.services.in(key).find(isImported);
    let [obstacles, failure] = [[] as readonly Obstacle[], undefined as unknown];
    try {
      derived = await this.#applyService(key, merged, objects);
      obstacles = await this.#applySlices(key, merged, objects);
    } catch (error) {
      failure = error;
    }
    const imported = await writer.apply(objects.serviceImport(derived), found);
    const clusters = merged.sources.map(({ cluster }) => cluster).sort();
    const fields = { clusters: clusters.map((cluster) => ({ cluster })), endpointSliceObjects: 'Present' };
    await writer.setStatus(imported, importConditions(failure ? messageOf(failure) : undefined, obstacles), fields);
    if (failure) throw failure as Error;
  }

  async #applyService(key: ObjectKey, { type }: MergedService, objects: ImportObjects): Promise<Service> {
    const { view, writer } = this.deps;
    const { namespace, name } = splitKey(key);
    const derivedKey = keyOf(namespace, derivedNameOf(name));
    const found = view.services.items.get(derivedKey);
    if (found && found.metadata.labels?.[IMPORT_LABEL] !== name) throw taken('Service', derivedKey);
    // A cluster IP is immutable.
    const isReplaced = found !== undefined && (found.spec?.clusterIP === 'None') !== (type === 'Headless');
    if (isReplaced) await writer.delete(found);
    return writer.apply(objects.service(), isReplaced ? undefined : found);
  }

  async #applySlices(key: ObjectKey, merged: MergedService, objects: ImportObjects): Promise<Obstacle[]> {
    const { name: self, view, own, peers, health, gateway, writer } = this.deps;
    const { hasNetwork } = gateway;
    const targets = (hasNetwork ? gatewayPortsOf(merged, self) : []).map(({ name, protocol, port }) => ({
      service: key,
      name,
      protocol,
      port,
    }));
    const listener = await gateway.listen(key, targets);
    const before = view.slices.in(key).filter(isImported);
    const { slices, obstacles } = importEndpointsOf(merged, {
      key,
      self,
      isBarred: this.#isBarred(key),
      ownSlices: own.slicesOf(key),
      podRanges: view.podRanges,
      isLocal: (address) => view.isLocal(address),
      peer: (name) => peers.all.get(name),
      health: (name) => health.of(name),
      isInUse: (name) =>
        before.some(({ metadata, endpoints }) => metadata.labels?.[SOURCE_CLUSTER_LABEL] === name && endpoints?.length),
      listener: hasNetwork ? listener : undefined,
    });
    const wanted = new Set<ObjectKey>();
    for (const slice of slices) {
      const manifest = objects.slice(slice);
      wanted.add(keyOfObject(manifest));
      // One cluster's invalid slice must not hold up the others.
      await writer.apply(manifest, view.slices.items.get(keyOfObject(manifest))).catch((error: unknown) => {
        if (!(error instanceof StatusError) || error.code !== 422) throw error;
        obstacles.push({ reason: 'InvalidEndpoints', cluster: slice.cluster, message: messageOf(error) });
      });
    }
    for (const slice of before) if (!wanted.has(keyOfObject(slice))) await writer.delete(slice);
    return obstacles;
  }
}
