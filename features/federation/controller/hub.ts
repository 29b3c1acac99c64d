/** The part of the federation controller that is loaded on first use. Its keys are the IDs of objects and Placements. */
import { again, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { CLUSTER_PROFILE_TYPE, profileKeyOf } from '../../../schemas/federation/cluster-profile.js';
import { isFederated } from '../../../schemas/federation/federated-namespace.js';
import { type Placement, PLACEMENT_TYPE, resolveKind } from '../../../schemas/federation/placement.js';
import { workloadClassOfKind } from '../../../schemas/federation/propagated-types.js';
import type { KindDefinition } from '../../../schemas/kinds/kind.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { keyOf, type ObjectKey } from '../../../schemas/meta/object.js';
import { formatTime } from '../../../schemas/meta/time.js';
import { inBatches } from '../../../actors/controllers/in-batches.js';
import { isNamespaceTerminating, isRoutine, messageOf } from '../../../actors/controllers/write-errors.js';
import { Auctions } from './allocation/auctions.js';
import { FailoverTimers } from './allocation/failover-timers.js';
import { sizeOf } from './allocation/shares.js';
import { DependencyReconciler } from './dependency-reconciler.js';
import type { FederationDependencies } from './federation-controller.js';
import { HubViews } from './hub-views.js';
import { LastingErrors } from './lasting-errors.js';
import { findUnrestricted, RESTRICTION_CHECK_MS, restrictionsOf, selectSent } from './namespace-restrictions.js';
import type { ObjectState } from './object-plan.js';
import { admitOverrides } from './objects/admit-overrides.js';
import { addressOf, idOf } from './objects/object-id.js';
import { Renderer } from './objects/renderer.js';
import { type Source, Sources } from './objects/sources.js';
import type { WorkItem } from './objects/work-view.js';
import { deleteWork, retirementWrite } from './objects/work-writes.js';
import { quote } from './problems.js';
import { type Scope, scopeOf } from './scope.js';
import { hasCreatedPods } from './status/member-progress.js';
import { ObjectReporter } from './status/object-reporter.js';
import { PlacementReports } from './status/placement-reports.js';
import { ReleaseChecks } from './status/release-checks.js';
import { writeStatus } from './status/write-status.js';
import { Triggers } from './triggers.js';
import { removalCauseOf, reportWithdrawn } from './withdrawal.js';
import { WorkloadReconciler } from './workload-reconciler.js';
import { isRetained, releaseRetained, RETENTION_CHECK_MS, takeOverRetained } from './objects/release-retained.js';

export class Hub {
  readonly #views: HubViews;
  readonly #sources: Sources;
  readonly #auctions: Auctions;
  readonly #triggers: Triggers;
  readonly #workloads: WorkloadReconciler;
  readonly #dependencies: DependencyReconciler;
  readonly #reports = new PlacementReports();
  readonly #renderers = new Map<string, Renderer>();
  readonly #sizes = new Map<string, number>();
  readonly #running = new Set<string>();
  readonly #reporter: ObjectReporter;
  readonly #releases: ReleaseChecks;
  readonly #errors: LastingErrors;
  #opening: { readonly kinds: readonly KindDefinition[]; readonly opened: Promise<void> } | undefined;

  constructor(
    private readonly deps: FederationDependencies,
    private readonly context: ControllerContext,
  ) {
    const [{ kinds, bids, storeGenerationOf }, { clock }] = [deps, context];
    const views = (this.#views = new HubViews(context.views, kinds));
    const sources = (this.#sources = new Sources(kinds));
    const auctions = (this.#auctions = new Auctions(bids, clock));
    const timers = new FailoverTimers(views, clock);
    const [reports, sizes, running] = [this.#reports, this.#sizes, this.#running];
    const enqueuePlacements = (namespace: string): void => this.#triggers.enqueuePlacements(namespace);
    const listFresh = (placement: Placement): Promise<string[]> => this.#listFresh(placement);
    this.#releases = new ReleaseChecks(context, kinds, { listFresh, enqueuePlacements });
    this.#reporter = new ObjectReporter(reports, this.#releases, context.events, enqueuePlacements);
    const { pending } = this.#reporter;
    this.#triggers = new Triggers({ context, kinds, views, sources, timers, reports, sizes, pending, running });
    this.#workloads = new WorkloadReconciler({ views, auctions, timers, clock, storeGenerationOf });
    this.#errors = new LastingErrors(clock);
    this.#dependencies = new DependencyReconciler(views, kinds);
  }

  /** Resolves when the views of all defined types are open. A reconcile without one could take it for empty. */
  async open(): Promise<void> {
    const kinds = this.deps.kinds.stored;
    if (this.#opening?.kinds !== kinds) {
      const earlier = this.#opening?.opened.catch(() => {});
      this.#opening = { kinds, opened: Promise.resolve(earlier).then(() => this.#open()) };
    }
    const opening = this.#opening;
    await opening.opened.catch((error: unknown) => {
      if (this.#opening === opening) this.#opening = undefined;
      throw error;
    });
  }

  async #open(): Promise<void> {
    const { named, types } = await this.#views.open();
    for (const name of named) this.#triggers.follow(name);
    for (const type of types) this.#triggers.followObjects(type);
    this.#triggers.noticeKinds();
    if (named.includes('allocations')) this.#expectReservations();
    await this.#releases.open();
  }

  #expectReservations(): void {
    for (const { metadata, spec } of this.#views.all('allocations')) {
      const id = idOf(spec.type, keyOf(metadata.namespace, metadata.ownerReferences?.[0]?.name ?? ''));
      const works = new Map(this.#views.by('works', 'source', id).map((work) => [work.member, work]));
      for (const share of spec.clusters)
        if (sizeOf(share) > 0 && !hasCreatedPods(spec.type, works.get(share.name), sizeOf(share)))
          this.#auctions.expect(id, share.name);
    }
  }

  async reconcile(id: string, client: ResourceClient): Promise<Outcome> {
    const { type, key, namespace } = addressOf(id);
    this.#views.assertComplete(type === 'namespaces' ? key : namespace);
    if (type === PLACEMENT_TYPE) return this.#reportPlacement(key, client);
    this.#releases.begin(id);
    const source = await this.#sources.read(id, client);
    const candidates = source ? restrictionsOf(source, this.#views) : [];
    const restrictions = candidates.length > 0 ? await selectSent(candidates, this.#sources, client) : [];
    await this.#forgetDeparted(id, client);
    const allWorks = this.#views.by('works', 'source', id).filter(({ member }) => this.#views.member(member));
    if (!source || (namespace && !(await this.#isFederated(namespace)))) return this.#retire(id, allWorks, client);
    const scope = scopeOf(source, this.#views, this.deps.kinds.stored);
    if (source.isWithdrawn) {
      await this.#retire(id, allWorks, client, source);
      if (isRetained(type, source.object)) return releaseRetained(type, source.object, this.#views, client);
      await reportWithdrawn({ source, scope, allWorks }, { views: this.#views, clock: this.context.clock, client });
      return done;
    }
    // Only awaited if necessary, because the views may change meanwhile.
    const hasEarlier = allWorks.some((work) => work.sourceUid !== source.object.metadata.uid && !work.isTombstone);
    if (hasEarlier && (await takeOverRetained(source, allWorks, client))) return again(0);
    const own = allWorks.filter((work) => work.sourceUid === source.object.metadata.uid && !work.isTombstone);
    const works = new Map(own.map((work) => [work.member, work]));
    const namespaceUid = namespace ? this.#views.get('namespaces', namespace)?.metadata.uid : undefined;
    const hubUid = this.#views.get('namespaces', 'kube-system')?.metadata.uid;
    const renderer = this.#rendererOf(source, scope);
    const unrestricted = findUnrestricted(scope.members.keys(), restrictions, this.#views);
    const state: ObjectState = {
      source: { ...source, namespaceUid, hubUid },
      scope,
      renderer,
      works,
      allWorks,
      unrestricted,
    };
    this.#sizes.set(id, allWorks.length);
    this.#running.add(id);
    try {
      const placed = { ...state, scope: { members: scope.recipients } };
      const retryMs = await admitOverrides(state.renderer, placed, client, this.context.clock.monotonic());
      const reconciler = workloadClassOfKind(source.kind) ? this.#workloads : this.#dependencies;
      const result = this.#errors.addTo(await reconciler.reconcile(state, client), state);
      this.#reporter.report(state, result);
      const recheckMs = Math.min(
        result.recheckMs ?? Infinity,
        retryMs,
        unrestricted.size > 0 ? RESTRICTION_CHECK_MS : Infinity,
        source.isRetained ? RETENTION_CHECK_MS : Infinity,
      );
      return recheckMs < Infinity ? again(recheckMs) : done;
    } catch (error) {
      if (isNamespaceTerminating(error)) return again(1_000);
      const problems = [{ reason: 'ReconcileFailed', message: quote(messageOf(error)) }];
      if (!isRoutine(error)) this.#reporter.report(state, { problems, progress: undefined });
      throw error;
    } finally {
      this.#running.delete(id);
    }
  }

  async #isFederated(namespace: string): Promise<boolean> {
    const holds = () => isFederated(this.#views.get('namespaces', namespace)?.metadata);
    if (!holds()) await this.#views.view('namespaces')!.fresh();
    return holds();
  }

  /** A member that has left keeps its objects. */
  async #forgetDeparted(id: string, client: ResourceClient): Promise<void> {
    const departed = this.#views.by('works', 'source', id).filter(({ member }) => !this.#views.member(member));
    if (departed.length > 0) await this.#views.view('members')?.fresh();
    await inBatches(departed, async (work) => {
      if (!(await client.read(CLUSTER_PROFILE_TYPE, profileKeyOf(work.member)))) await deleteWork(work)(client);
    });
  }

  async #retire(id: string, works: readonly WorkItem[], client: ResourceClient, source?: Source): Promise<Outcome> {
    for (const known of [this.#renderers, this.#sizes]) known.delete(id);
    this.#workloads.forget(id);
    this.#dependencies.forget(id);
    this.#errors.forget(id);
    this.#reporter.forget(id);
    await inBatches(works, async (work) => retirementWrite(work, removalCauseOf(source, work))?.(client));
    return done;
  }

  #rendererOf({ id, kind, manifest }: Source, { overrides }: Scope): Renderer {
    const [known, version] = [this.#renderers.get(id), { manifest, overrides }];
    if (known?.kind === kind && deepEqual(known.version, version)) return known;
    this.#renderers.set(id, new Renderer(kind, version));
    return this.#renderers.get(id)!;
  }

  async #reportPlacement(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const placement = this.#views.get('placements', key);
    if (!placement) {
      this.#releases.forget(key);
      return done;
    }
    const members = [...this.#views.selectedBy(placement).values()];
    const now = formatTime(this.context.clock.now());
    const status = this.#reports.statusOf(placement, members, now, this.#releases.checkedOf(placement));
    if (status) await writeStatus(client, this.deps.kinds.byType(PLACEMENT_TYPE)!, placement, { ...placement, status });
    await this.#releases.start(placement);
    return done;
  }

  async #listFresh({ metadata, spec }: Placement): Promise<string[]> {
    const views = [...this.#views.objects];
    await inBatches(views, ([, view]) => view.fresh());
    const clusterScoped = (spec.clusterResources ?? []).flatMap((reference) => {
      const kind = resolveKind(this.deps.kinds.stored, reference);
      return kind ? [idOf(kind.type, reference.name)] : [];
    });
    const idsIn = ([type, view]: (typeof views)[number]): string[] =>
      Array.from(view.by('namespace', metadata.namespace!), ({ key }) => idOf(type, key));
    return [...views.flatMap(idsIn), ...clusterScoped];
  }
}
