/** The cluster that the extension commands work on, and an extension's objects in it. */
import { setTimeout as pause } from 'node:timers/promises';
import type { ConnectOptions } from '../../../client/cluster-client.js';
import { endpointOf } from '../../../client/endpoint-of.js';
import type { ApiEndpoint } from '../../../client/transport/api-endpoint.js';
import { ApiRequests } from '../../../client/transport/api-requests.js';
import { listCollection } from '../../../client/transport/follow-collection.js';
import { printWarning } from '../../../client/warnings.js';
import { type KubeObject, keyOfObject } from '../../../schemas/meta/object.js';
import * as kinds from '../../../sdk/definitions/built-in-kinds.js';
import { type Kind, kind, type Manifest } from '../../../sdk/definitions/kind.js';
import type { ExtensionObject } from '../../../sdk/manifests/extension-manifests.js';
import {
  EXTENSION_LABEL,
  EXTENSION_NAMESPACE,
  isSameKind,
  qualifiedNameOf,
  Lease,
  ScoringPolicy,
} from '../../../sdk/manifests/names.js';
import { collectionPath, hasCode, ObjectApi } from '../../../sdk/runner/object-api.js';
import { followUpLine } from '../../../server/process/command-line.js';

const MANAGER = 'troupe-extension';
const POLL_MS = 250;

const clusterKind = (apiVersion: string, name: string) => kind(apiVersion, name, { namespaced: false });
export const Crd = clusterKind('apiextensions.k8s.io/v1', 'CustomResourceDefinition');
export const webhookKinds = ['Mutating', 'Validating'].map((type) =>
  clusterKind('admissionregistration.k8s.io/v1', `${type}WebhookConfiguration`),
);
const { Deployment, Service, Secret, ConfigMap, ServiceAccount, Namespace } = kinds;
const roleKinds = [kinds.RoleBinding, kinds.Role, kinds.ClusterRoleBinding, kinds.ClusterRole];
/** In the order of deletion. Webhooks are first, because they would fail without their pods. */
const partKinds = [
  ...webhookKinds,
  ScoringPolicy,
  Deployment,
  Service,
  Secret,
  ConfigMap,
  ...roleKinds,
  ServiceAccount,
  Lease,
];

const kindOf = (object: Manifest): Kind => [...partKinds, Crd, Namespace].find((one) => isSameKind(one, object))!;
const describe = (object: ExtensionObject) => `${object.kind} ${keyOfObject(object)}`;

/** The label is not enough, because `kubectl expose` and copies of a manifest keep it. */
const isNamedAfter = (extension: string, { metadata: { name } }: KubeObject): boolean =>
  name === extension || name === qualifiedNameOf(extension) || name.startsWith(`${extension}.`);

/** An update does not change objects of these kinds. */
const UNCHANGING = new Set<Kind>([Namespace, Service, ConfigMap]);

/** The part of a stored object that `deploy` manages: the fields that `model` has, and Troupe's annotations. */
function asApplied(stored: KubeObject, model: ExtensionObject): ExtensionObject {
  const own = Object.entries(stored.metadata.annotations ?? {}).filter(([key]) => key.startsWith('troupe.dev/'));
  const fields = Object.fromEntries(Object.keys(model).map((field) => [field, stored[field]]));
  return { ...model, ...fields, metadata: { ...model.metadata, annotations: Object.fromEntries(own) } };
}

export class ExtensionCluster {
  readonly requests: ApiRequests;
  readonly objects: ObjectApi;

  private constructor(readonly endpoint: ApiEndpoint) {
    this.requests = new ApiRequests(endpoint, MANAGER, { onWarning: printWarning });
    this.objects = new ObjectApi(this.requests, MANAGER);
  }

  static async open(options: ConnectOptions): Promise<ExtensionCluster> {
    return new ExtensionCluster(await endpointOf(options));
  }

  /** Empty if the cluster lacks the kind. */
  async list(type: Kind, { namespace, labels = '' }: { namespace?: string | undefined; labels?: string } = {}) {
    const path = `${collectionPath(type, namespace)}?labelSelector=${encodeURIComponent(labels)}&`;
    try {
      return (await listCollection(this.requests, { ...type, path })).items;
    } catch (error) {
      if (hasCode(error, 404)) return [];
      throw error;
    }
  }

  /** An extension's objects except its CRDs, in the order of deletion. */
  async findParts(name: string): Promise<KubeObject[]> {
    // Any request for ScoringPolicies would install their CRD.
    const hasScoring = await this.objects.get(Crd, `${ScoringPolicy.plural}.${ScoringPolicy.apiVersion.split('/')[0]}`);
    const lists = partKinds
      .filter((type) => type !== ScoringPolicy || hasScoring)
      .map((type) => {
        const namespace = type.namespaced && !roleKinds.includes(type as never) ? EXTENSION_NAMESPACE : undefined;
        return this.list(type, { namespace, labels: `${EXTENSION_LABEL}=${name}` });
      });
    return (await Promise.all(lists)).flat().filter((object) => isNamedAfter(name, object));
  }

  /** Returns those of the objects that exist. Throws if one is not this extension's to change. */
  async claim(name: string, objects: readonly ExtensionObject[]): Promise<KubeObject[]> {
    const found = await Promise.all(objects.map((object) => this.objects.get(kindOf(object), keyOfObject(object))));
    const existing = found.filter((object) => object !== undefined);
    for (const object of existing) {
      const owner = object.metadata.labels?.[EXTENSION_LABEL];
      // A running extension creates its Lease again, without the label, if someone deletes it.
      if (owner === name || object.kind === Namespace.kind || (object.kind === Lease.kind && !owner)) continue;
      if (!owner)
        throw new Error(
          `${describe(object)} exists and is not part of an extension: choose another name, or label it ${EXTENSION_LABEL}=${name} to take it over`,
        );
      // The CRD that a removed extension has left is free, which allows renaming an extension.
      if (object.kind !== Crd.kind || (await this.findParts(owner)).length > 0)
        throw new Error(
          `${describe(object)} belongs to the extension ${owner}: give it another name, or first run \`${followUpLine('extension remove', [owner])}\``,
        );
    }
    return existing;
  }

  /** Throws if one of the objects would be rejected. Those in a namespace that does not exist yet cannot be checked. */
  async dryRun(objects: readonly ExtensionObject[]): Promise<void> {
    const hasNamespace = await this.objects.get(Namespace, EXTENSION_NAMESPACE);
    for (const object of objects)
      if (hasNamespace || object.metadata.namespace !== EXTENSION_NAMESPACE) await this.#apply(object, true);
  }

  /** Returns once each CRD is served. */
  async apply(objects: readonly ExtensionObject[]): Promise<void> {
    for (const object of objects) {
      await this.#apply(object, false);
      if (object.kind !== Crd.kind) continue;
      await waitUntil(`${describe(object)} to be established`, 60_000, async () => {
        const { status } = (await this.objects.get(Crd, object.metadata.name))!;
        const conditions: readonly { type: string; status: string; message?: string }[] = status?.conditions ?? [];
        const refusal = conditions.find((one) => one.type === 'NamesAccepted' && one.status === 'False');
        if (refusal) throw new Error(`the names of ${describe(object)} were not accepted: ${refusal.message}`);
        return conditions.some((one) => one.type === 'Established' && one.status === 'True');
      });
    }
  }

  async delete(objects: readonly ExtensionObject[]): Promise<void> {
    for (const object of objects) await this.objects.delete(kindOf(object), keyOfObject(object));
  }

  /** Deletes what an earlier version of the extension had, and this one does not. */
  async prune(name: string, kept: readonly ExtensionObject[]): Promise<void> {
    const names = new Set(kept.map(describe));
    await this.delete((await this.findParts(name)).filter((object) => !names.has(describe(object))));
  }

  /** Undoes `apply`. `before` is what `claim` returned. A new CRD stays, because it may have objects by now. */
  async restore(applied: readonly ExtensionObject[], before: readonly KubeObject[]): Promise<void> {
    const previous = new Map(before.map((object) => [describe(object), object]));
    const [kept, added] = [[] as ExtensionObject[], [] as ExtensionObject[]];
    for (const object of applied) {
      const old = previous.get(describe(object));
      if (old && !UNCHANGING.has(kindOf(object))) kept.push(asApplied(old, object));
      if (!old && object.kind !== Crd.kind) added.push(object);
    }
    await this.apply(kept);
    await this.delete(added);
  }

  async #apply(object: ExtensionObject, dryRun: boolean): Promise<void> {
    await this.objects.apply(kindOf(object), object, { dryRun }).catch((error: Error) => {
      if (object.kind === ScoringPolicy.kind && hasCode(error, 404))
        throw new Error('this cluster has no ScoringPolicies: a scoring policy needs a current version of Troupe');
      throw new Error(`failed to apply ${describe(object)}: ${error.message}`);
    });
  }
}

export async function waitUntil(what: string, timeoutMs: number, isDone: () => Promise<boolean>): Promise<void> {
  for (const endMs = performance.now() + timeoutMs; !(await isDone()); await pause(POLL_MS))
    if (performance.now() > endMs) throw new Error(`timed out after ${timeoutMs / 1_000} s waiting for ${what}`);
}
