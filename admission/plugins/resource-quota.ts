/**
 * ResourceQuota: charges a write to its namespace's quotas before it is committed. Runs last, so that only writes which
 * all other plugins admit are charged.
 */
import { ForbiddenError, StatusError } from '../../schemas/errors.js';
import { resourceQuota } from '../../schemas/kinds/core/resource-quota.js';
import { findQuotaViolation } from '../../schemas/kinds/quota/charges.js';
import { isUncounted, measuredTypes, usageOf } from '../../schemas/kinds/quota/object-usage.js';
import {
  matchesQuotaScopes,
  enforcedLimitsOf,
  type ResourceQuota,
  additionalUsage,
} from '../../schemas/kinds/quota/quota-usage.js';
import { mayNeedQuota, findUncoveredUsage, type LimitedResource } from '../../schemas/kinds/quota/uncovered-usage.js';
import type { Amounts } from '../../schemas/kinds/quota/usage.js';
import { findMissingResources } from '../../schemas/kinds/quota/missing-resources.js';
import type { Charge } from '../../schemas/messages/quota-accounting.js';
import type { Written } from '../../schemas/messages/resource.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { type KubeObject, keyOfObject, type ObjectKey, type Pod } from '../../schemas/meta/object.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import { ObjectLookup } from '../../runtime/writes/object-lookup.js';
import type { ObjectAsks } from '../../runtime/writes/object-asks.js';
import type { AdmissionPlugin, AdmissionRequest, Hold, WriteKind } from '../../runtime/writes/admission-plugin.js';
import { watchPresence, hasNone } from '../derived-value.js';
import { QuotaAccounts } from '../quota-accounts.js';
import { nameForDenial } from '../../runtime/writes/name-for-denial.js';

/** Subresources that can raise usage. A claim's status may report more allocated storage than its spec requests. */
const TAKING_SUBRESOURCES: Readonly<Record<string, string>> = { pods: 'resize', persistentvolumeclaims: 'status' };

function mayTake({ definition, operation, subresource }: WriteKind): boolean {
  if (!definition.namespaced || isUncounted(definition.type)) return false;
  if (operation === 'CREATE') return subresource === '';
  if (operation !== 'UPDATE' || !measuredTypes.includes(definition.type)) return false;
  return subresource === '' || subresource === TAKING_SUBRESOURCES[definition.type];
}

interface QuotaDependencies {
  readonly lookup: ObjectLookup;
  readonly accounts: QuotaAccounts;
  readonly limited: readonly LimitedResource[];
}

/** `limited` lists the resources that may be used only if a quota covers them. */
export function resourceQuotaPlugin(
  caches: ResourceCaches,
  asks: ObjectAsks,
  limited: readonly LimitedResource[] = [],
): AdmissionPlugin {
  const deps = { lookup: new ObjectLookup(caches), accounts: new QuotaAccounts(asks), limited };
  const presence = watchPresence(caches, resourceQuota.type);
  const isUnlimited = (type: string, namespace: string | undefined): boolean =>
    !mayNeedQuota(limited, type) && hasNone(caches, resourceQuota.type, namespace);
  return {
    name: 'ResourceQuota',
    handles: (write) => mayTake(write) && (mayNeedQuota(limited, write.definition.type) || (presence.current ?? true)),
    onChange: (listener) => presence.onChange(listener),
    // An annotation may name a claim's class.
    ignoresUpdate: ({ definition, namespace, mayChange }) =>
      isUnlimited(definition.type, namespace) ||
      !(mayChange('spec') || mayChange('status') || mayChange('metadata', 'annotations')),
    canSkip: ({ definition, object }) => isUnlimited(definition.type, object?.metadata.namespace),
    reserve: (request) => new QuotaHold(request, deps),
  };
}

class QuotaHold implements Hold {
  readonly #charged: ObjectKey[] = [];

  constructor(
    private readonly request: AdmissionRequest,
    private readonly deps: QuotaDependencies,
  ) {}

  /** Charges the quotas in order of their names. Throws ForbiddenError. */
  async acquire(): Promise<undefined> {
    const { object, definition, dryRun } = this.request;
    if (!object || !this.#isCharged()) return;
    const quotas = await this.deps.lookup.all<ResourceQuota>(resourceQuota.type, object.metadata.namespace);
    const taken = quotas.map((quota) => [quota, this.#takenFrom(quota, object)] as const);
    this.#denyUncovered(quotas, object);
    for (const [quota, amounts] of taken) {
      if (Object.keys(amounts).length === 0) continue;
      const charge = { id: this.#id, type: definition.type, amounts };
      const reason = dryRun ? findQuotaViolation(quota, charge) : await this.#charge(keyOfObject(quota), charge);
      if (reason !== undefined) this.#deny(reason);
    }
  }

  /** The charge of a created object needs no settling, because the quota controller finds the object. */
  async settle(written: Written | undefined): Promise<void> {
    if (written && this.request.operation === 'CREATE') return;
    const settled = { id: this.#id, isUsed: written !== undefined };
    await Promise.allSettled(this.#charged.map((key) => this.deps.accounts.settle(key, settled)));
  }

  get #id(): string {
    const { operation, object, id } = this.request;
    return operation === 'CREATE' && object ? object.metadata.uid : id;
  }

  async #charge(key: ObjectKey, charge: Charge): Promise<string | undefined> {
    this.#charged.push(key); // Recorded first, because the charge may succeed without a reply.
    try {
      const reason = await this.deps.accounts.charge(key, charge);
      if (reason !== undefined) this.#charged.pop();
      return reason;
    } catch (error) {
      if (!(error instanceof StatusError) || error.code !== 404) throw error;
      this.#charged.pop(); // The quota has been deleted.
      return undefined;
    }
  }

  #denyUncovered(quotas: readonly ResourceQuota[], object: KubeObject): void {
    const { limited } = this.deps;
    const { definition, oldObject } = this.request;
    const { type } = definition;
    if (!mayNeedQuota(limited, type)) return;
    const before = oldObject && usageOf(type, oldObject);
    const problem = findUncoveredUsage(limited, quotas, { type, now: usageOf(type, object), before });
    if (problem !== undefined) this.#deny(problem);
  }

  #takenFrom(quota: ResourceQuota, object: KubeObject): Amounts {
    const { definition, oldObject } = this.request;
    const usage = usageOf(definition.type, object);
    if (definition.type === 'pods' && matchesQuotaScopes(quota, usage)) {
      const problem = findMissingResources(object as Pod, Object.keys(enforcedLimitsOf(quota) ?? {}));
      if (problem !== undefined) this.#deny(`failed quota: ${quota.metadata.name}: ${problem}`);
    }
    return additionalUsage(quota, definition.type, usage, oldObject && usageOf(definition.type, oldObject));
  }

  /**
   * Whether the write can change usage. Apart from a resize, a pod update can do so only by adding or removing its
   * deadline, which changes its quota scopes. A status update with unchanged usage is never denied.
   */
  #isCharged(): boolean {
    const { definition, operation, subresource, object, oldObject } = this.request;
    if (subresource === 'status' && object && oldObject)
      return !deepEqual(usageOf(definition.type, object), usageOf(definition.type, oldObject));
    if (definition.type !== 'pods' || operation === 'CREATE' || subresource !== '') return true;
    const hasDeadline = (pod: KubeObject | undefined) => pod?.['spec']?.activeDeadlineSeconds !== undefined;
    return hasDeadline(object) !== hasDeadline(oldObject);
  }

  #deny(reason: string): never {
    const { definition, object } = this.request;
    const { group, plural } = definition;
    throw new ForbiddenError({ group, resource: plural, name: nameForDenial(object) }, reason);
  }
}
