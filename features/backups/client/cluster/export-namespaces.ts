/** Writes each namespace's objects for a cluster snapshot. */
import { appendFileSync } from 'node:fs';
import path from 'node:path';
import { type ClusterClient, ServerError } from '../../../../client/cluster-client.js';
import { listAll, listPaged } from '../../../../client/list-all.js';
import { pathOf, type ResourceType, ResourceTypes } from '../../../../client/resource-types.js';
import type { Feature } from '../../../feature.js';
import { requirePolicy } from '../../cluster/stored-policy.js';
import { LAYOUT, type SnapshotIndex } from '../../target/snapshot-index.js';
import { bundlesWith } from '../../../../gateway/offered/bundles.js';
import { BACKUP_GROUP } from '../../../../schemas/backups/backup-policy.js';
import { effectiveKeep } from '../../../../schemas/backups/held-retention.js';
import { STORED_ONLY } from '../../../../schemas/custom/crd-bundles.js';
import type { CustomResourceDefinition } from '../../../../schemas/custom/definition.js';
import { directoryOfVolume } from '../../../../schemas/kinds/storage/directory-volumes.js';
import { apiVersionOf } from '../../../../schemas/meta/group-version.js';
import type { KubeObject, PersistentVolume } from '../../../../schemas/meta/object.js';
import { isContent, isSettled } from '../objects/restored-objects.js';

export async function exportNamespaces(
  client: ClusterClient,
  directory: string,
  features: readonly Feature[],
): Promise<SnapshotIndex> {
  const filled = new Set<string>();
  const append = (namespace: string, object: KubeObject): void => {
    if (isContent(object)) filled.add(namespace);
    appendFileSync(path.join(directory, LAYOUT.namespaces, `${namespace}.jsonl`), `${JSON.stringify(object)}\n`);
  };
  const namespaces = new Map<string, KubeObject>();
  const unlisted: string[] = [];
  for await (const item of listPaged(client, '/api/v1/namespaces')) {
    namespaces.set(item.metadata.name, item);
    append(item.metadata.name, { ...item, apiVersion: 'v1', kind: 'Namespace' });
  }
  const types = await findStoredTypes(client, features);
  for (const { type, hasWebhook } of types)
    try {
      for await (const item of listPaged(client, pathOf(type, undefined)))
        if (namespaces.has(item.metadata.namespace!))
          append(item.metadata.namespace!, { ...item, apiVersion: apiVersionOf(type), kind: type.kind });
    } catch (error) {
      // The backup file has these objects, so a conversion webhook that is down must not prevent it.
      if (!(error instanceof ServerError && (hasWebhook || error.status.code === 404))) throw error;
      unlisted.push(nameOf(type));
    }
  const isInstalled = types.some(({ type }) => type.group === BACKUP_GROUP);
  const all = await listAll<PersistentVolume>(client, '/api/v1/persistentvolumes');
  const volumes = all.filter((one) => one.status?.phase === 'Released' || !directoryOfVolume(one));
  const policy = isInstalled ? await requirePolicy(client) : undefined;
  const details = Array.from(namespaces, ([name, namespace]) => ({
    name,
    uid: namespace.metadata.uid,
    created: namespace.metadata.creationTimestamp,
    isRestorable: isSettled(namespace) && filled.has(name),
  }));
  const retention = policy && { keep: policy.spec.keep, heldKeep: effectiveKeep(policy) };
  return { namespaces: [...namespaces.keys()], unlisted, ...retention, details, volumes };
}

const nameOf = ({ plural, group }: ResourceType): string => `${plural}.${group}`;

/** Leaves out Events, metrics, aggregated APIs, and the bundled types that a request would install. */
export async function findStoredTypes(
  client: ClusterClient,
  features: readonly Feature[],
): Promise<{ type: ResourceType; hasWebhook: boolean }[]> {
  const installed = new Map<string, { version: string | undefined; hasWebhook: boolean }>();
  for await (const { metadata, spec } of listPaged<CustomResourceDefinition>(
    client,
    `/apis/apiextensions.k8s.io/v1/customresourcedefinitions?${STORED_ONLY}`,
  ))
    installed.set(metadata.name, {
      version: spec.versions.find(({ storage }) => storage)?.name,
      hasWebhook: spec.conversion?.strategy === 'Webhook',
    });
  const bundled = bundlesWith(features.flatMap(({ definitions }) => definitions ?? [])).flatMap(({ names }) => names);
  const services = await listAll(client, '/apis/apiregistration.k8s.io/v1/apiservices');
  const isStored = (type: ResourceType) =>
    type.namespaced &&
    ['list', 'create'].every((verb) => type.verbs.includes(verb)) &&
    !['events.', 'events.events.k8s.io'].includes(nameOf(type)) &&
    (installed.has(nameOf(type)) || !bundled.some(({ metadata }) => metadata.name === nameOf(type))) &&
    !services.some(({ metadata, spec }) => spec?.service && metadata.name === `${type.version}.${type.group}`);
  return Array.from(Map.groupBy((await ResourceTypes.of(client)).all.filter(isStored), nameOf), ([name, versions]) => ({
    type: versions.find(({ version }) => version === installed.get(name)?.version) ?? versions[0]!,
    hasWebhook: installed.get(name)?.hasWebhook ?? false,
  }));
}
