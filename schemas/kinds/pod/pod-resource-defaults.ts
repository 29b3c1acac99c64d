/** Canonicalizes resource lists, and derives default requests from limits and pod-level resources from containers. */
import type { IPodSpec } from '../../api/core-v1.js';
import { addQuantities, canonicalQuantity, compareQuantities, milliOf, quantityOfMilli } from '../../meta/quantity.js';
import type { Input } from '../input.js';

export type ResourceList = Record<string, string | number>;

export interface Requirements {
  limits?: ResourceList;
  requests?: ResourceList;
}

/**
 * Rewrites quantities as Go prints them: `0.5` → `500m`, `1024Mi` → `1Gi`, the number 1 → `"1"`. Fractions of a
 * thousandth are rounded up.
 */
function canonicalizeList(list: ResourceList): void {
  for (const name in list) {
    const text = list[name]!;
    const canonical = canonicalQuantity(text);
    if (canonical === undefined || canonical === text) continue; // Validation reports invalid quantities.
    const last = canonical.charCodeAt(canonical.length - 1);
    const tooFine = last === 110 || last === 117; // The suffixes n and u.
    list[name] = tooFine ? quantityOfMilli(milliOf(text)) : canonical;
  }
}

export function canonicalizeResources(resources: object): void {
  const { limits, requests } = resources as Requirements;
  if (limits) canonicalizeList(limits);
  if (requests) canonicalizeList(requests);
}

/** A missing request defaults to the limit. */
export function defaultRequestsFromLimits(resources: object): void {
  const { limits } = resources as Requirements;
  if (!limits) return;
  const requests = ((resources as Requirements).requests ??= {});
  for (const name in limits) requests[name] ??= limits[name]!;
}

const isSidecar = (container: { restartPolicy?: string }) => container.restartPolicy === 'Always';

function addTo(total: ResourceList, list: ResourceList | undefined): void {
  if (list)
    for (const name in list) total[name] = name in total ? addQuantities(total[name]!, list[name]!) : list[name]!;
}

function raiseToMax(total: ResourceList, list: ResourceList): void {
  for (const name in list) {
    if (!(name in total) || compareQuantities(list[name]!, total[name]!) > 0) total[name] = list[name]!;
  }
}

/**
 * Returns the containers' total: the sum over those that run together or, if larger, the peak during initialization
 * (KEP-753).
 */
export function aggregateContainers(spec: Input<IPodSpec>, which: 'limits' | 'requests'): ResourceList {
  const total: ResourceList = {};
  const sidecars: ResourceList = {};
  const initNeed: ResourceList = {};
  for (const container of spec.containers ?? [])
    addTo(total, (container.resources as Requirements | undefined)?.[which]);
  for (const container of spec.initContainers ?? []) {
    const list = (container.resources as Requirements | undefined)?.[which];
    if (isSidecar(container)) {
      addTo(total, list);
      addTo(sidecars, list);
      raiseToMax(initNeed, sidecars);
    } else {
      const during = { ...sidecars };
      addTo(during, list);
      raiseToMax(initNeed, during);
    }
  }
  raiseToMax(total, initNeed);
  return total;
}

export const isHugePages = (name: string) => name.startsWith('hugepages-');
/** The resources allowed in `spec.resources` (KEP-2837). */
export const isPodLevelResource = (name: string) => name === 'cpu' || name === 'memory' || isHugePages(name);

/**
 * Returns the complete pod-level resources of a spec whose containers have their defaults. Requests default to the
 * containers' total, or else to the pod-level limits. Limits default to the containers' total if all of them have one.
 */
export function completePodLevelResources(spec: Input<IPodSpec>): Input<IPodSpec>['resources'] {
  const given = (spec.resources ?? {}) as Requirements;
  const [requests, limits] = [{ ...given.requests }, { ...given.limits }];
  if (Object.keys({ ...requests, ...limits }).length === 0) return spec.resources;
  const containerLimits = aggregateContainers(spec, 'limits');
  for (const [name, need] of Object.entries(containerLimits))
    if (isHugePages(name) && requests[name] === undefined) limits[name] ??= need;
  for (const [name, need] of Object.entries(aggregateContainers(spec, 'requests')))
    if (isPodLevelResource(name) && !isHugePages(name)) requests[name] ??= need;
  for (const [name, limit] of Object.entries(limits)) if (isPodLevelResource(name)) requests[name] ??= limit;
  const containers = [...(spec.initContainers ?? []), ...(spec.containers ?? []), ...(spec.ephemeralContainers ?? [])];
  for (const [name, request] of Object.entries(requests)) {
    const total = isPodLevelResource(name) ? containerLimits[name] : undefined;
    if (total !== undefined && containers.every(({ resources }) => resources?.limits?.[name] !== undefined))
      limits[name] ??= compareQuantities(request, total) > 0 ? request : total;
  }
  const lists = Object.entries({ limits, requests }).filter(([, list]) => Object.keys(list).length > 0);
  return { ...spec.resources, ...Object.fromEntries(lists) };
}
