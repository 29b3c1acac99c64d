/** A stack's history: for each deployment, the earlier state of the objects that it changed. Pure. */
import { hasWorkingPods } from '../../health/assess.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { Manifest } from '../convert/conversion.js';
import { FIELD_MANAGER } from './stack-api.js';
import { idOf, isWorkload, serviceOf } from './stack-objects.js';
import { referencedIds } from './template-references.js';
import { isFinished, startPatch } from '../../schemas/stacks/service-actions.js';
import { applyMergePatch } from '../../schemas/patch/merge-patch.js';

export interface Change {
  /** Such as `Deployment/web`. Never a claim. */
  readonly id: string;
  /** Undefined for an object that services share. */
  readonly service: string | undefined;
  /** Undefined if the deployment created the object. */
  readonly before: Manifest | undefined;
  /** The deployment deleted the object. */
  readonly isPruned?: boolean;
  /** The workload had a ready pod. */
  readonly wasServing?: boolean;
  /** It was a Job that had ended, or a Deployment that had run once. */
  readonly wasFinished?: boolean;
  /** The workload's image was a build that has been deleted since. */
  readonly isCollected?: boolean;
}

export interface Revision {
  readonly number: number;
  readonly deployedAt: string;
  /** Empty if the deployment failed and undid itself. */
  readonly changes: readonly Change[];
  /** The services whose new version the deployment did not see working. */
  readonly unproven: readonly string[];
}

/** Newest first. */
export type History = readonly Revision[];

export const REVISIONS_MAX = 10;
const GENERATED_KEY = /^(kubectl\.kubernetes\.io\/restartedAt|(batch\.kubernetes\.io\/)?(controller-uid|job-name))$/;

type Strings = Readonly<Record<string, string>>;
interface ManagedFields {
  readonly manager?: string;
  readonly fieldsV1?: { readonly 'f:metadata'?: Readonly<Record<string, object>> };
}

const pick = (map: Strings | undefined, keeps: (key: string) => boolean): Strings =>
  Object.fromEntries(Object.entries(map ?? {}).filter(([key]) => keeps(key)));

/** Leaves out what the cluster and other tools have added, so that applying the result does not take that over. */
export function manifestOf(object: KubeObject): Manifest {
  const { metadata, status: _, ...content } = object;
  const own = (metadata.managedFields as ManagedFields[] | undefined)?.find(({ manager }) => manager === FIELD_MANAGER);
  const ownOf = (place: 'labels' | 'annotations') =>
    pick(metadata[place], (key) => !own || `f:${key}` in (own.fieldsV1?.['f:metadata']?.[`f:${place}`] ?? {}));
  const manifest = structuredClone(content);
  const { kind, spec } = manifest;
  if (kind === 'Job') delete spec.selector;
  // The server sets the class only at creation. If a rollback took it over, the next deployment would remove it.
  if (kind === 'Ingress') delete spec.ingressClassName;
  if (spec?.template)
    for (const place of ['labels', 'annotations'])
      spec.template.metadata[place] = pick(spec.template.metadata[place], (key) => !GENERATED_KEY.test(key));
  if (kind === 'Service' && spec.clusterIP !== 'None') {
    for (const key of ['clusterIP', 'clusterIPs', 'healthCheckNodePort']) delete spec[key];
    for (const port of spec.ports ?? []) delete port.nodePort;
  }
  return { ...manifest, metadata: { name: metadata.name, labels: ownOf('labels'), annotations: ownOf('annotations') } };
}

export function changeOf(object: Manifest | KubeObject, live: KubeObject | undefined): Change {
  const wasServing = live !== undefined && isWorkload(live) && hasWorkingPods(live);
  // A stop is no part of a version.
  const start = live && isWorkload(live) ? startPatch(live) : undefined;
  const before = live && manifestOf(applyMergePatch(live, start ?? {}) as KubeObject);
  return {
    id: idOf(object),
    service: serviceOf(object),
    before,
    wasServing,
    wasFinished: live && isWorkload(live) && isFinished(live),
  };
}

export const servicesOf = (changes: readonly Change[]): string[] => [
  ...new Set(changes.flatMap(({ service }) => service ?? [])),
];

export const earlierWorkloads = (changes: readonly Change[]): Manifest[] =>
  changes.flatMap(({ before }) => (before && isWorkload(before) ? before : []));

/** The changes of these services, and those of the shared objects that their earlier versions may need. */
export function changesFor({ changes }: Revision, services: readonly string[]): Change[] {
  if (servicesOf(changes).every((name) => services.includes(name))) return [...changes];
  const own = changes.filter(({ service }) => services.includes(service ?? ''));
  const used = new Set(earlierWorkloads(own).flatMap(referencedIds));
  const shared = changes.filter(
    ({ id, service, before }) => !service && (used.has(id) || before?.kind === 'NetworkPolicy'),
  );
  return [...shared, ...own];
}

/** The shared changes remain as long as those of another service do. */
export function without(revision: Revision, services: readonly string[]): Revision {
  const changes = revision.changes.filter(({ service }) => !services.includes(service ?? ''));
  const unproven = revision.unproven.filter((name) => !services.includes(name));
  return { ...revision, changes: servicesOf(changes).length > 0 ? changes : [], unproven };
}

/** If one of `failed` was new, it may be the new name of the services that were removed. */
function replacedBy({ changes }: Revision, failed: readonly string[]): string[] {
  const own = (name: string) => changes.filter(({ service }) => service === name);
  if (failed.every((name) => earlierWorkloads(own(name)).length > 0)) return [];
  return servicesOf(changes).filter(
    (name) => earlierWorkloads(own(name)).length > 0 && own(name).every(({ isPruned }) => isPruned),
  );
}

/**
 * Adds a deployment. A version that never worked is no target of a rollback, so the new revision takes over what came
 * before it. `isWorking` tells whether a service works now. An empty history continues after `damagedNumber`.
 */
export function withDeployment(
  history: History,
  changes: readonly Change[],
  isWorking: (service: string) => boolean,
  deployedAt: string,
  damagedNumber = 0,
): History {
  const merged = new Map(changes.map((change) => [change.id, change]));
  let open = servicesOf(changes);
  const earlier = history.map((revision) => {
    const failed = open.filter((name) => revision.unproven.includes(name) && !isWorking(name));
    open = open.filter((name) => !servicesOf(revision.changes).includes(name));
    if (failed.length === 0) return revision;
    if (revision === history[0]) failed.push(...replacedBy(revision, failed));
    for (const change of changesFor(revision, failed)) merged.set(change.id, change);
    return without(revision, failed);
  });
  const number = (history[0]?.number ?? damagedNumber) + 1;
  const added = { number, deployedAt, changes: [...merged.values()], unproven: servicesOf(changes) };
  return [added, ...earlier.filter((revision) => revision.changes.length > 0)].slice(0, REVISIONS_MAX);
}
