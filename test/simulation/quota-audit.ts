/**
 * Checks quotas against the stored objects, counting usage independently of Troupe. No write may exceed a quota, and at
 * the end each quota's status must match the actual usage.
 */
import type { KubeObject, Pod, Service } from '../../schemas/meta/object.js';
import { cpuMillisOf, isActivePod, roomOf } from './pod-room.js';

export const QUOTA_NAMESPACE = 'shared';
const QUOTAS = 'resourcequotas';
/** An admitted write commits within this time or never. Until then, the previous limits still apply. */
const ADMITTED_MS = 60_000;

type Current = (type: string) => ReadonlyMap<string, { readonly object: KubeObject | undefined }>;
type Amounts = Readonly<Record<string, string>>;

const isShared = ({ metadata }: KubeObject): boolean => metadata.namespace === QUOTA_NAMESPACE;
const hardOf = (quota: KubeObject): Amounts | undefined => quota['status']?.hard;

/** Returns an object's usage of a resource. Terminating pods may or may not be counted, depending on a host's clock. */
function takenBy(type: string, object: KubeObject, resource: string): number {
  if (resource === 'pods') return type === 'pods' && isActivePod(object as Pod) ? 1 : 0;
  if (resource === 'requests.cpu') return takenBy(type, object, 'pods') && roomOf(object as Pod).cpuMillis;
  if (resource === 'services.nodeports') {
    const { spec } = object as Service;
    return type === 'services' && spec?.type === 'NodePort' ? (spec.ports?.length ?? 0) : 0;
  }
  return resource.replace('count/', '') === type ? 1 : 0;
}

const amountOf = (resource: string, text: string): number =>
  resource === 'requests.cpu' ? cpuMillisOf(text) : Number(text);

function totalOf(resource: string, current: Current): number {
  let total = 0;
  for (const type of ['pods', 'configmaps', 'services'])
    for (const { object } of current(type).values())
      if (object && isShared(object)) total += takenBy(type, object, resource);
  return total;
}

export class QuotaAudit {
  /**
   * The history of each quota's hard limits, by name. Undefined means unlimited: the quota was deleted or had no status
   * yet.
   */
  readonly #allowed = new Map<string, { readonly fromMs: number; readonly hard: Amounts | undefined }[]>();

  constructor(
    private readonly world: { readonly elapsedMs: number; broken(invariant: string, detail: string): void },
    private readonly current: Current,
  ) {}

  /** `before` is the object's previous state. */
  committed(type: string, object: KubeObject, isGone: boolean, before: KubeObject | undefined): void {
    if (!isShared(object)) return;
    if (type === QUOTAS) this.#allows(object.metadata.name, isGone ? undefined : hardOf(object));
    else if (!isGone) this.#judge(type, object, before);
  }

  /** Records that the store lost its latest commits. */
  restored(): void {
    for (const name of this.#allowed.keys()) {
      const quota = this.current(QUOTAS).get(`${QUOTA_NAMESPACE}/${name}`)?.object;
      this.#allows(name, quota && hardOf(quota));
    }
  }

  /** No user writes to the namespace before its first quotas have a status. */
  #allows(name: string, hard: Amounts | undefined): void {
    const all = this.#allowed.get(name);
    if (all) all.push({ fromMs: this.world.elapsedMs, hard });
    else if (hard) this.#allowed.set(name, [{ fromMs: 0, hard }]);
  }

  #judge(type: string, object: KubeObject, before: KubeObject | undefined): void {
    for (const [name, all] of this.#allowed) {
      const sinceMs = this.world.elapsedMs - ADMITTED_MS;
      const lately = all.filter((_, i) => (all[i + 1]?.fromMs ?? Number.POSITIVE_INFINITY) > sinceMs);
      for (const resource of Object.keys(lately.at(-1)?.hard ?? {})) {
        if (takenBy(type, object, resource) <= (before ? takenBy(type, before, resource) : 0)) continue;
        const most = Math.max(
          ...lately.map(({ hard }) =>
            hard?.[resource] ? amountOf(resource, hard[resource]) : Number.POSITIVE_INFINITY,
          ),
        );
        const total = totalOf(resource, this.current);
        if (total > most)
          this.world.broken(
            'no admitted write exceeds a quota',
            `${type}/${object.metadata.name} makes ${total} ${resource}, and ${name} allows ${most}`,
          );
      }
    }
  }
}

/** Without faults, each quota's status must match the actual usage, with no pending writes recorded. */
export function* quotaProblems(current: Current): Iterable<string> {
  for (const { object } of current(QUOTAS).values()) {
    const { metadata, spec, status } = object!;
    const where = `quota ${metadata.name}`;
    if (metadata.annotations) yield `${where} remembers ${JSON.stringify(metadata.annotations)}`;
    if (JSON.stringify(status?.['hard']) !== JSON.stringify(spec.hard)) yield `${where} has not been counted`;
    for (const [resource, used] of Object.entries((status?.['used'] ?? {}) as Amounts)) {
      const total = totalOf(resource, current);
      if (amountOf(resource, used) !== total) yield `${where} says that ${used} ${resource} are used, and ${total} are`;
    }
  }
}
