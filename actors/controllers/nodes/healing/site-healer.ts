/** Reconciles the spares and the status of one site at a time. */
import { again, type ControllerContext, done, type Outcome } from '../../../../runtime/reconcile/controller.js';
import type { SiteLookup } from '../../../../runtime/reconcile/site-lookup.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { StatusError } from '../../../../schemas/errors.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import type { Pod } from '../../../../schemas/meta/object.js';
import { tolerates } from '../../../../schemas/meta/tolerations.js';
import { SITE_NODES_MAX } from '../../../../schemas/sites/neighbors.js';
import { type NodeLoss, SITE_TYPE, type Site, siteSettings } from '../../../../schemas/sites/site.js';
import { inBatches } from '../../in-batches.js';
import { unlessGone } from '../../write-errors.js';
import { podReference } from '../sites/policy-context.js';
import { handOverSpare } from './hand-over-spare.js';
import { type HealingPod, HealingViews, type Spare } from './healing-views.js';
import { judgeSurvival } from './site-survival.js';
import { findSpecRefusal, spareDraft } from './spare-draft.js';
import { planSpares, type SiteState } from './spare-plan.js';

/** Collects the changes of pods that start together. */
const BATCH_MS = 250;
/** After admission has denied a spare, or its node has failed it. */
const RETRY_MS = 60_000;
/** For a spare that waits for its successor, which may run outside the site. */
const RECHECK_MS = 10_000;
/** A node that has not reconnected yet knows the spare's address, but not its successor's. */
const RETIRE_MS = 120_000;
const UNREACHABLE = { key: 'node.kubernetes.io/unreachable', effect: 'NoSchedule' } as const;
const EVICTED_REASON = 'DeletionBySiteHealing';

/** By the UID of the pod that has no spare. */
type Failures = Map<string, { readonly message: string; readonly retryMs: number }>;

export class SiteHealer {
  /** By site. */
  readonly #failures = new Map<string, Failures>();
  /** When each spare's successor was first seen ready. A change of the spare begins the wait again. */
  readonly #retiring = new WeakMap<Spare, number>();

  private constructor(
    private readonly context: ControllerContext,
    private readonly views: HealingViews,
  ) {}

  static async open(context: ControllerContext): Promise<SiteHealer> {
    return new SiteHealer(context, await HealingViews.open(context.views));
  }

  watch(sites: SiteLookup): void {
    const { context, views } = this;
    const wake = (pods: readonly HealingPod[]): [] => {
      for (const { spare, node } of pods) {
        const settings = sites.get(node);
        const site = spare?.site ?? (settings?.healing && settings.name);
        if (site) context.enqueue(site, BATCH_MS);
      }
      return [];
    };
    context.watch(views.nodes, ({ site }) => [site]);
    context.watch(views.pods, (pod) => wake([pod]));
    for (const view of views.workloads)
      context.watchChanges(view, ({ before, after }) =>
        before && after && before.refusal === after.refusal ? [] : wake(views.podsOf((after ?? before)!)),
      );
  }

  async reconcile(name: string, client: ResourceClient): Promise<Outcome> {
    const site = await readSite(client, name);
    const healing = site?.metadata.deletionTimestamp ? undefined : siteSettings(name, site?.spec).healing;
    const state = this.#stateOf(name);
    const known = healing ? (this.#failures.get(name) ?? []) : [];
    const failures: Failures = new Map([...known].filter(([uid]) => state.pods.has(uid)));
    const isOn = healing !== undefined && state.nodes.size <= SITE_NODES_MAX;
    const { protect, evict, handOver, ...plan } = isOn
      ? planSpares(state)
      : { protect: [], evict: [], handOver: [], retire: [], remove: state.spares };
    const nowMs = this.context.clock.monotonic();
    const retiring = new Set(plan.retire);
    for (const spare of state.spares) if (!retiring.has(spare)) this.#retiring.delete(spare);
    const remove = [...plan.remove, ...plan.retire.filter((spare) => this.#isRetired(spare, nowMs))];
    for (const { spare } of remove.filter(({ isFinished }) => isFinished))
      failures.set(spare.primary.uid, { message: `its spare has failed: ${spare.message}`, retryMs: nowMs + RETRY_MS });
    await inBatches(remove, ({ key, uid, node }) => {
      // An agent that never receives the spare would not confirm its deletion.
      const force = state.nodes.get(node)?.canHeal === false && { gracePeriodSeconds: 0 };
      return unlessGone(client.delete('pods', key, { preconditions: { uid }, ...force }));
    });
    await inBatches(evict, (pod) => this.#evict(pod, client));
    await inBatches(handOver, (one) => handOverSpare(one, site!, client));
    const due = protect.filter(({ uid }) => (failures.get(uid)?.retryMs ?? 0) <= nowMs);
    await inBatches(due, (pod) => this.#protect(pod, site!, failures, client));
    if (failures.size > 0) this.#failures.set(name, failures);
    else this.#failures.delete(name);
    const failureOf = ({ uid }: HealingPod): string | undefined => failures.get(uid)?.message;
    if (site) await writeStatus(client, site, healing && judgeSurvival({ ...state, healing, failureOf }));
    // Changes outside the site do not wake it.
    const looksOutside = ({ node, spare }: Spare): boolean =>
      !state.pods.has(spare.primary.uid) || (node !== '' && !state.nodes.has(node));
    if (retiring.size > 0 || state.spares.some(looksOutside)) return again(RECHECK_MS);
    return protect.some(({ uid }) => Number.isFinite(failures.get(uid)?.retryMs)) ? again(RETRY_MS) : done;
  }

  #isRetired(spare: Spare, nowMs: number): boolean {
    // A silent node may have started it since its last report.
    const isSilent = this.views.isSilent(spare.node);
    if (isSilent || (spare.isReady && !this.#retiring.has(spare))) this.#retiring.set(spare, nowMs);
    const sinceMs = this.#retiring.get(spare);
    return sinceMs === undefined || nowMs - sinceMs >= RETIRE_MS;
  }

  #stateOf(site: string): SiteState {
    const { views } = this;
    const nodes = [...views.nodes.by('site', site)];
    const pods = nodes.flatMap(({ name }) => [...views.pods.by('node', name)]);
    return {
      nodes: new Map(nodes.map((node) => [node.name, node])),
      pods: new Map(pods.map((pod) => [pod.uid, pod])),
      spares: [...views.pods.by('spares', site)] as Spare[],
      views,
    };
  }

  async #protect({ key, uid }: HealingPod, site: Site, failures: Failures, client: ResourceClient): Promise<void> {
    const pod = (await client.read('pods', key))?.object as Pod | undefined;
    if (pod?.metadata.uid !== uid) return;
    const refusal = findSpecRefusal(pod.spec);
    if (refusal) return void failures.set(uid, { message: refusal, retryMs: Number.POSITIVE_INFINITY });
    try {
      await client.create('pods', spareDraft(pod, site));
      failures.delete(uid);
    } catch (error) {
      if (!(error instanceof StatusError)) throw error;
      const retryMs = this.context.clock.monotonic() + RETRY_MS;
      failures.set(uid, { message: `failed to create its spare: ${error.message}`, retryMs });
    }
  }

  async #evict(pod: HealingPod, client: ResourceClient): Promise<void> {
    const stored = (await client.read('pods', pod.key))?.object as Pod | undefined;
    if (!stored || findSpecRefusal(stored.spec)) return; // A later revision may not be allowed to run twice.
    // Its successor could be bound to the dead node again.
    if (!pod.wasReady && stored.spec.tolerations?.some((one) => tolerates(one, UNREACHABLE))) return;
    const message = `Node ${pod.node} answers neither the control plane nor its neighbor, and a spare has taken over`;
    this.context.events.record(podReference(pod), 'Normal', EVICTED_REASON, message);
    await unlessGone(client.evict(pod.key, { preconditions: { uid: pod.uid }, reason: EVICTED_REASON, message }));
  }
}

/** Undefined also if the CRD has been deleted. */
async function readSite(client: ResourceClient, name: string): Promise<Site | undefined> {
  const definition = await client.read('customresourcedefinitions.apiextensions.k8s.io', SITE_TYPE);
  return definition && (await client.read(SITE_TYPE, name))?.object;
}

async function writeStatus(client: ResourceClient, site: Site, nodeLoss: NodeLoss[] | undefined): Promise<void> {
  if (deepEqual(site.status?.nodeLoss, nodeLoss)) return;
  const patch = { status: { nodeLoss: nodeLoss ?? null } };
  await unlessGone(client.patch(SITE_TYPE, site.metadata.name, { patchType: 'merge', patch, target: 'status' }));
}
