/**
 * Applies a LimitRange's defaults and constraints to the objects in its namespace. Pure. See
 * https://kubernetes.io/docs/concepts/policy/limit-range/.
 */
import type { Container, KubeObject, Pod } from '../../meta/object.js';
import { compareQuantities, milliOf } from '../../meta/quantity.js';
import { aggregateContainers, type Requirements, type ResourceList } from '../pod/pod-resource-defaults.js';

const ANNOTATION = 'kubernetes.io/limit-ranger';

interface Limit {
  readonly type: string;
  readonly min?: ResourceList;
  readonly max?: ResourceList;
  readonly default?: ResourceList;
  readonly defaultRequest?: ResourceList;
  readonly maxLimitRequestRatio?: ResourceList;
}

export type LimitRange = KubeObject & { readonly spec?: { readonly limits?: readonly Limit[] } };

/** Sets the containers' missing requests and limits in place. Returns false if none were missing. */
export function applyDefaultLimits({ metadata, spec }: Pod, { spec: range }: LimitRange): boolean {
  const limit = range?.limits?.find(({ type }) => type === 'Container');
  if (!limit) return false;
  const given = [
    ...(spec.containers ?? []).flatMap((container) => applyToContainer(container, 'container', limit)),
    ...(spec.initContainers ?? []).flatMap((container) => applyToContainer(container, 'init container', limit)),
  ];
  if (given.length === 0) return false;
  metadata.annotations = { ...metadata.annotations, [ANNOTATION]: `LimitRanger plugin set: ${given.join('; ')}` };
  return true;
}

function applyToContainer(container: Container, what: string, limit: Limit): string[] {
  const lists = { request: ['requests', limit.defaultRequest], limit: ['limits', limit.default] } as const;
  return Object.entries(lists).flatMap(([title, [which, defaults = {}]]) => {
    const own: Requirements = container.resources ?? {};
    const missing = Object.keys(defaults).filter((name) => own[which]?.[name] === undefined);
    if (missing.length === 0) return [];
    container.resources = { ...own, [which]: { ...defaults, ...own[which] } };
    return [`${missing.sort().join(', ')} ${title} for ${what} ${container.name}`];
  });
}

/** Returns Kubernetes' message if a pod or PersistentVolumeClaim violates the LimitRange, otherwise undefined. */
export function findLimitRangeViolation(type: string, object: KubeObject, { spec }: LimitRange): string | undefined {
  const problems = (spec?.limits ?? []).flatMap((limit) =>
    type === 'pods' ? problemsOfPod(object as Pod, limit) : problemsOfClaim(object, limit),
  );
  const different = [...new Set(problems)];
  return different.length > 1 ? `[${different.join(', ')}]` : different[0];
}

function problemsOfPod({ spec }: Pod, limit: Limit): string[] {
  if (limit.type === 'Pod') return problemsOf(limit, podRequirements(spec));
  if (limit.type !== 'Container') return [];
  return [...spec.containers, ...(spec.initContainers ?? [])].flatMap(({ resources = {} }) =>
    problemsOf(limit, resources),
  );
}

/** Pod-level resources take precedence over the sum of the containers' resources. */
function podRequirements(spec: Pod['spec']): Requirements {
  const whole = (which: keyof Requirements): ResourceList => {
    const { cpu, memory } = (spec.resources as Requirements | undefined)?.[which] ?? {};
    return { ...aggregateContainers(spec, which), ...(cpu && { cpu }), ...(memory && { memory }) };
  };
  return { requests: whole('requests'), limits: whole('limits') };
}

/** Only a claim's requests are checked. */
function problemsOfClaim({ spec }: KubeObject, { type, min, max }: Limit): string[] {
  if (type !== 'PersistentVolumeClaim') return [];
  const requests: ResourceList = spec?.resources?.requests ?? {};
  return [
    ...each(min, (name, minimum) =>
      checkMin(`minimum ${name} usage per ${type} is ${minimum}`, minimum, requests[name]),
    ),
    ...each(max, (name, maximum) => {
      const rule = `maximum ${name} usage per ${type} is ${maximum}`;
      return requests[name] === undefined
        ? `${rule}.  No request is specified`
        : checkMax(rule, maximum, requests[name]);
    }),
  ];
}

function problemsOf({ type, min, max, maxLimitRequestRatio }: Limit, { requests = {}, limits = {} }: Requirements) {
  return [
    ...each(min, (name, minimum) =>
      checkMin(`minimum ${name} usage per ${type} is ${minimum}`, minimum, requests[name], limits[name]),
    ),
    ...each(max, (name, maximum) => {
      const rule = `maximum ${name} usage per ${type} is ${maximum}`;
      if (limits[name] === undefined) return `${rule}.  No limit is specified`;
      return checkMax(rule, maximum, requests[name], limits[name]);
    }),
    ...each(maxLimitRequestRatio, (name, maximum) =>
      checkRatio(`${name} max limit to request ratio per ${type} is ${maximum}`, maximum, requests[name], limits[name]),
    ),
  ];
}

type Amount = string | number;

const each = (list: ResourceList = {}, problemOf: (name: string, amount: Amount) => string | undefined): string[] =>
  Object.keys(list)
    .sort()
    .flatMap((name) => problemOf(name, list[name]!) ?? []);

function checkMin(rule: string, min: Amount, request?: Amount, limit?: Amount): string | undefined {
  if (request === undefined) return `${rule}.  No request is specified`;
  if (compareQuantities(request, min) < 0) return `${rule}, but request is ${request}`;
  return limit !== undefined && compareQuantities(limit, min) < 0 ? `${rule}, but limit is ${limit}` : undefined;
}

function checkMax(rule: string, max: Amount, request?: Amount, limit?: Amount): string | undefined {
  if (limit !== undefined && compareQuantities(limit, max) > 0) return `${rule}, but limit is ${limit}`;
  return request !== undefined && compareQuantities(request, max) > 0
    ? `${rule}, but request is ${request}`
    : undefined;
}

function checkRatio(rule: string, max: Amount, request: Amount = 0, limit: Amount = 0): string | undefined {
  if (milliOf(request) === 0) return `${rule}, but no request is specified or request is 0`;
  if (milliOf(limit) === 0) return `${rule}, but no limit is specified or limit is 0`;
  const ratio = milliOf(limit) / milliOf(request);
  return ratio * 1000 > milliOf(max) ? `${rule}, but provided ratio is ${ratio.toFixed(6)}` : undefined;
}
