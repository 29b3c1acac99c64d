/** The cluster that the extension commands work on, and an extension's objects in it. */
import { setTimeout as pause } from 'node:timers/promises';
import type { ConnectOptions } from '../../../client/cluster-client.js';
import type { ApiEndpoint } from '../../../runtime/remote-api/api-endpoint.js';
import { ApiRequests } from '../../../runtime/remote-api/api-requests.js';
import { listCollection } from '../../../runtime/remote-api/follow-collection.js';
import { type KubeObject, keyOfObject } from '../../../schemas/meta/object.js';
import * as kinds from '../../../sdk/definitions/built-in-kinds.js';
import { type Kind, kind, type Manifest } from '../../../sdk/definitions/kind.js';
import type { ExtensionObject } from '../../../sdk/manifests/extension-manifests.js';
import {
  EXTENSION_LABEL,
  EXTENSION_NAMESPACE,
  isSameKind,
  Lease,
  ScoringPolicy,
} from '../../../sdk/manifests/names.js';
import { collectionPath, hasCode, ObjectApi } from '../../../sdk/runner/object-api.js';
import { endpointOf } from '../federation/open-cluster.js';

const MANAGER = 'troupe-extension';
const POLL_MS = 250;

const clusterKind = (apiVersion: string, name: string) => kind(apiVersion, name, { namespaced: false });
export const Crd = clusterKind('apiextensions.k8s.io/v1', 'CustomResourceDefinition');
const webhookKinds = ['Mutating', 'Validating'].map((type) =>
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

export class ExtensionCluster {
  readonly requests: ApiRequests;
  readonly objects: ObjectApi;

  private constructor(readonly endpoint: ApiEndpoint) {
    this.requests = new ApiRequests(endpoint, MANAGER);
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
    return (await Promise.all(lists)).flat();
  }

  /** Changes nothing. Throws if one of the objects would be rejected, or exists and is not this extension's. */
  async check(name: string, objects: readonly ExtensionObject[]): Promise<void> {
    const hasNamespace = await this.objects.get(Namespace, EXTENSION_NAMESPACE);
    for (const object of objects) {
      const existing = await this.objects.get(kindOf(object), keyOfObject(object));
      const owner = existing?.metadata.labels?.[EXTENSION_LABEL];
      if (existing && object.kind !== Namespace.kind && owner !== name) {
        const [reason, label] = [
          owner ? `belongs to the extension ${owner}` : 'is not part of an extension',
          `${EXTENSION_LABEL}=${name}`,
        ];
        throw new Error(
          `${describe(object)} exists and ${reason}: choose another name, or label it ${label} to take it over`,
        );
      }
      if (hasNamespace || object.metadata.namespace !== EXTENSION_NAMESPACE) await this.#apply(object, true);
    }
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
