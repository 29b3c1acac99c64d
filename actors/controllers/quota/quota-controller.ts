/** Maintains the usage in the status of ResourceQuotas: https://kubernetes.io/docs/concepts/policy/resource-quotas/. */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import {
  again,
  type Controller,
  type ControllerContext,
  done,
  type Outcome,
} from '../../../runtime/reconcile/controller.js';
import { podsHome } from '../../../runtime/shards/ranking.js';
import type { View, ViewChange, ViewSpec } from '../../../runtime/views/view.js';
import { chargesOf } from '../../../schemas/kinds/quota/charges.js';
import { isUncounted } from '../../../schemas/kinds/quota/object-usage.js';
import { hardOf, type ResourceQuota, typesOf, usedOf } from '../../../schemas/kinds/quota/quota-usage.js';
import type { Usage } from '../../../schemas/kinds/quota/usage.js';
import { quota as limits } from '../../../schemas/limits.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { dropOldest } from '../../../schemas/meta/drop-oldest.js';
import { keyOfObject, type ObjectKey } from '../../../schemas/meta/object.js';
import { usageView } from './usage-views.js';

const TYPE = 'resourcequotas';
/** Interval of full recounts, which also correct manual changes to a status. */
const RETRY_MS = 300_000;
/** Debounce delay, because objects are usually created and deleted in bursts. */
const PAUSE_MS = 100;
/** Recount interval while a quota has charges for writes that have not been observed yet. */
const CHARGED_MS = 1_000;

const quotasView: ViewSpec<ResourceQuota> = {
  type: TYPE,
  project: (object) => object as ResourceQuota,
  indexes: { namespace: ({ metadata }) => [metadata.namespace ?? ''] },
};

export class QuotaController implements Controller {
  readonly name = 'resourcequota-controller';
  readonly home = podsHome;
  readonly concurrency = 5;
  /** Views of the types that quotas have named so far. Without quotas, no view is opened. */
  readonly #usages = new Map<string, Promise<View<Usage>>>();
  /** UIDs of recently deleted objects. A recount could otherwise miss both the object and the end of its charge. */
  readonly #gone = new Map<string, true>();
  #context!: ControllerContext;
  #quotas!: View<ResourceQuota>;
  #unsubscribe = (): void => {};

  constructor(private readonly kinds: KindCatalog) {}

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    this.#unsubscribe = this.kinds.onChange((type) => this.#redefined(type));
    this.#quotas = await context.views.of(quotasView);
    for (const [key] of this.#quotas.all()) context.enqueue(key);
    context.watchChanges(this.#quotas, ({ key, before, after }) => {
      if (!deepEqual(before?.spec, after?.spec)) return [key];
      if (after && chargesOf(after).size > 0) context.enqueue(key, CHARGED_MS);
      return [];
    });
  }

  stop(): void {
    this.#unsubscribe();
  }

  /** The view of a deleted type is never updated, even if the type is created again. */
  #redefined(type: string): void {
    for (const [key, quota] of this.#quotas?.all() ?? []) if (typesOf(quota).has(type)) this.#context.enqueue(key);
    if (!this.kinds.byType(type)) this.#usages.delete(type);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const quota = this.#quotas.get(key);
    if (!quota) return done;
    const charges = chargesOf(quota);
    const written = [...charges].filter(([, { isWritten }]) => isWritten).map(([id]) => id);
    const usages = await this.#usagesOf(quota, written.length > 0);
    const nowMs = this.#context.clock.now();
    const { used, nextMs } = usedOf(quota, usages, nowMs);
    const hard = hardOf(quota);
    const retryMs = Math.min(RETRY_MS, nextMs - nowMs + 1);
    if (charges.size === 0 && deepEqual({ hard, used }, quota.status)) return again(retryMs);
    const seen = [...written, ...this.#seen(charges, usages)];
    const { stored } = await client.account(key, { count: { hard, used, seen }, readsStateKey: true });
    return again(chargesOf(stored.object).size > 0 ? Math.min(CHARGED_MS, retryMs) : retryMs);
  }

  #seen(charges: ReadonlyMap<string, unknown>, usages: ReadonlyMap<string, readonly Usage[]>): readonly string[] {
    if (charges.size === 0) return [];
    const counted = new Set([...usages.values()].flatMap((all) => all.map(({ uid }) => uid)));
    return [...charges.keys()].filter((id) => counted.has(id) || this.#gone.has(id));
  }

  async #usagesOf(quota: ResourceQuota, isFresh: boolean): Promise<ReadonlyMap<string, readonly Usage[]>> {
    const types = [...typesOf(quota)].filter((type) => this.#isCounted(type));
    const views = await Promise.all(types.map((type) => this.#open(type)));
    if (isFresh) await Promise.all(views.map((view) => view.fresh()));
    const { namespace = '' } = quota.metadata;
    return new Map(views.map((view) => [view.type, [...view.by('namespace', namespace)]]));
  }

  #isCounted(type: string): boolean {
    return this.kinds.byType(type)?.namespaced === true && !isUncounted(type);
  }

  #open(type: string): Promise<View<Usage>> {
    let opened = this.#usages.get(type);
    if (!opened) {
      opened = this.#follow(usageView(type));
      this.#usages.set(type, opened);
      opened.catch(() => this.#usages.get(type) === opened && this.#usages.delete(type));
    }
    return opened;
  }

  async #follow(spec: ViewSpec<Usage>): Promise<View<Usage>> {
    const view = await this.#context.views.of(spec);
    this.#context.watchChanges(view, (change) => this.#wake(spec.type, change));
    return view;
  }

  /** Enqueues the affected quotas, unless the object's usage is unchanged, as after most updates. */
  #wake(type: string, { before, after }: ViewChange<Usage>): readonly ObjectKey[] {
    const { namespace = '' } = after ?? before ?? {};
    if (before && !after) {
      this.#gone.set(before.uid, true);
      dropOldest(this.#gone, limits.chargesMax);
    }
    const quotas = [...this.#quotas.by('namespace', namespace)].filter((quota) => typesOf(quota).has(type));
    if (quotas.length === 0 || deepEqual(before, after)) return [];
    for (const quota of quotas) this.#context.enqueue(keyOfObject(quota), PAUSE_MS);
    return [];
  }
}
