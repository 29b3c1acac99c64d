/**
 * A reference model of the quota usage of pods and Services, written from Kubernetes' documentation. It shares no code
 * with the implementation.
 */
import type { KubeObject } from '../../../schemas/meta/object.js';

const FACTORS: Readonly<Record<string, number>> = {
  m: 1,
  '': 1_000,
  Ki: 1_024_000,
  Mi: 1_048_576_000,
  Gi: 1_073_741_824_000,
};

/** In thousandths. */
export function thousandthsOf(text: string): number {
  const [, digits, unit = ''] = /^(\d+)(\w*)$/.exec(text)!;
  return Number(digits) * FACTORS[unit]!;
}

type Which = 'requests' | 'limits';

function ofContainers(spec: any, which: Which, resource: string): number | undefined {
  const of = (container: any): number | undefined => {
    const text = container.resources?.[which]?.[resource];
    return text === undefined ? undefined : thousandthsOf(text);
  };
  const inits: any[] = spec.initContainers ?? [];
  const sidecars = inits.filter(({ restartPolicy }) => restartPolicy === 'Always');
  const moments = [
    [...spec.containers, ...sidecars],
    ...inits.map((one, i) => [one, ...inits.slice(0, i).filter((other) => sidecars.includes(other))]),
  ];
  if (moments.flat().every((one) => of(one) === undefined)) return undefined;
  return Math.max(...moments.map((all) => all.reduce((sum, one) => sum + (of(one) ?? 0), 0)));
}

function ofPod(spec: any, which: Which, resource: string): number {
  const own = spec.resources?.[which]?.[resource];
  const total = own === undefined ? ofContainers(spec, which, resource) : thousandthsOf(own);
  const overhead = thousandthsOf(spec.overhead?.[resource] ?? '0');
  // Overhead is added to a limit only if there is one.
  return which === 'limits' && !total ? 0 : (total ?? 0) + overhead;
}

function isLiving({ metadata, status }: any, nowMs: number): boolean {
  if (['Succeeded', 'Failed'].includes(status.phase)) return false;
  const { deletionTimestamp, deletionGracePeriodSeconds = 0 } = metadata;
  return !deletionTimestamp || Date.parse(deletionTimestamp) + deletionGracePeriodSeconds * 1_000 >= nowMs;
}

/** Returns the usage of one resource, in thousandths. */
export function modelUsage(objects: readonly KubeObject[], name: string, nowMs: number): number {
  const takes = (object: any): number => {
    const { kind, spec } = object;
    if (kind === 'Service') {
      if (name === 'services' || name === 'count/services') return 1_000;
      if (name === 'services.loadbalancers') return spec.type === 'LoadBalancer' ? 1_000 : 0;
      const hasPorts = spec.type === 'NodePort' || spec.type === 'LoadBalancer';
      return name === 'services.nodeports' && hasPorts ? spec.ports.length * 1_000 : 0;
    }
    if (name === 'count/pods') return 1_000;
    if (name.includes('services') || !isLiving(object, nowMs)) return 0;
    if (name === 'pods') return 1_000;
    const which = name.startsWith('limits.') ? 'limits' : 'requests';
    return ofPod(spec, which, name.replace(/^(limits|requests)\./, ''));
  };
  return objects.reduce((sum, object) => sum + takes(object), 0);
}

/** A write of one object. `before` is set for an update. */
export interface ModelWrite {
  readonly object: KubeObject;
  readonly before: KubeObject | undefined;
}

/** Returns the additional usage of a write in thousandths, or zero if usage decreases. */
export function modelDemand({ object, before }: ModelWrite, name: string, nowMs: number): number {
  return Math.max(0, modelUsage([object], name, nowMs) - modelUsage(before ? [before] : [], name, nowMs));
}

/** A quota whose amounts are in thousandths. */
export class ModelQuota {
  constructor(
    readonly hard: Readonly<Record<string, number>>,
    readonly used: Record<string, number>,
    private readonly nowMs: number,
  ) {}

  /** Returns the sorted resources whose limit the write would exceed. The write is charged only if there are none. */
  charge(write: ModelWrite): string[] {
    const names = Object.keys(this.hard).sort();
    const demand = (name: string) => modelDemand(write, name, this.nowMs);
    const exceeded = names.filter((name) => demand(name) > 0 && this.used[name]! + demand(name) > this.hard[name]!);
    if (exceeded.length === 0) for (const name of names) this.used[name]! += demand(name);
    return exceeded;
  }

  /** Refunds a charged write that did not happen. */
  giveBack(write: ModelWrite): void {
    for (const name of Object.keys(this.hard)) this.used[name]! -= modelDemand(write, name, this.nowMs);
  }
}
