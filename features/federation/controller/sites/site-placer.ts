/** The part of the site placement controller that is loaded on first use. Its keys are the IDs of originals. */
import type { KindCatalog } from '../../../../runtime/kinds/kind-catalog.js';
import { again, type ControllerContext, done, type Outcome } from '../../../../runtime/reconcile/controller.js';
import type { ResourceClient } from '../../../../runtime/writes/resource-client.js';
import { type Placement, PLACEMENT_TYPE } from '../../../../schemas/federation/placement.js';
import { CLAIM_TYPE, COPIED_WORKLOAD_TYPES } from '../../../../schemas/federation/site-copies.js';
import type { KindDefinition } from '../../../../schemas/kinds/kind.js';
import { deepEqual } from '../../../../schemas/meta/deep-equal.js';
import type { KubeObject, ObjectKey } from '../../../../schemas/meta/object.js';
import { formatTime } from '../../../../schemas/meta/time.js';
import { isNamespaceTerminating, isRoutine, messageOf } from '../../../../actors/controllers/write-errors.js';
import { memberManifestOf } from '../objects/member-manifest.js';
import { addressOf, idOf } from '../objects/object-id.js';
import { Renderer } from '../objects/renderer.js';
import type { Source } from '../objects/sources.js';
import { quote } from '../problems.js';
import { RemovalPace } from '../removal-pace.js';
import { scopeOf } from '../scope.js';
import { ObjectReporter } from '../status/object-reporter.js';
import { PlacementReports } from '../status/placement-reports.js';
import { ReleaseChecks } from '../status/release-checks.js';
import { writeStatus } from '../status/write-status.js';
import { admitSiteOverrides } from './admit-site-overrides.js';
import { copyDependency } from './copy-dependency.js';
import { asWorks, type CopyState, removeCopies, withinNodeSelector } from './copy-plan.js';
import { type Copy, hasCopies, isOriginal } from './copy-view.js';
import { copyWorkload } from './copy-workload.js';
import { CopyWriter } from './copy-writer.js';
import { SiteTriggers } from './site-triggers.js';
import { SiteViews } from './site-views.js';
import { advanceQueue, QUEUE_TYPE } from './deferred-queue.js';
import { withConfigMarks } from './config-marks.js';
import { isRetained, releaseRetained } from '../objects/release-retained.js';

export class SitePlacer {
  readonly #views: SiteViews;
  readonly #triggers: SiteTriggers;
  readonly #reports = new PlacementReports();
  readonly #reporter: ObjectReporter;
  readonly #releases: ReleaseChecks;
  readonly #originals = new Map<string, Pick<CopyState, 'renderer' | 'writer' | 'pace'>>();
  #opening: { readonly kinds: readonly KindDefinition[]; readonly opened: Promise<void> } | undefined;

  constructor(
    private readonly kinds: KindCatalog,
    private readonly context: ControllerContext,
  ) {
    this.#views = new SiteViews(context.views, kinds);
    this.#triggers = new SiteTriggers(context, kinds, this.#views, this.#reports);
    const enqueuePlacements = (namespace: string): void => this.#triggers.enqueuePlacements(namespace);
    const listFresh = (placement: Placement): Promise<string[]> => this.#listFresh(placement);
    this.#releases = new ReleaseChecks(context, kinds, { listFresh, enqueuePlacements });
    this.#reporter = new ObjectReporter(this.#reports, this.#releases, context.events, enqueuePlacements);
  }

  /** Resolves when the views of all defined types are open. A reconcile without one could take it for empty. */
  async open(): Promise<void> {
    const kinds = this.kinds.stored;
    if (this.#opening?.kinds !== kinds) {
      const earlier = Promise.resolve(this.#opening?.opened.catch(() => {}));
      const opened = earlier.then(async () => {
        this.#triggers.follow((await this.#views.open()).named);
        await this.#releases.open();
      });
      this.#opening = { kinds, opened };
    }
    const opening = this.#opening;
    await opening.opened.catch((error: unknown) => {
      if (this.#opening === opening) this.#opening = undefined;
      throw error;
    });
  }

  async reconcile(id: string, client: ResourceClient): Promise<Outcome> {
    const address = addressOf(id);
    const { type, key } = address;
    if (type === 'namespaces') {
      this.#triggers.enqueueOriginals(key);
      return done;
    }
    this.#views.assertComplete(address.namespace);
    if (type === PLACEMENT_TYPE) return this.#reportPlacement(key, client);
    if (type === QUEUE_TYPE) return advanceQueue(address, this.#views, client).then(() => done);
    this.#releases.begin(id);
    const stored = await client.read(type, key);
    if (stored && isRetained(type, stored.object) && this.#views.isForSites(address.namespace)) {
      this.#reporter.forget(id);
      return releaseRetained(type, stored.object, this.#views, client);
    }
    if (!this.#views.copied.has(type)) return done;
    // A deleted claim remains while its copies are in use, which is reported.
    const isPlaced = type === CLAIM_TYPE ? hasCopies : isOriginal;
    if (!stored || !isPlaced(type, stored.object) || !this.#views.isForSites(address.namespace))
      return this.#retire(id, stored?.object, client);
    const [kind, manifest] = [this.kinds.byType(type)!, memberManifestOf(type, stored)];
    const state = this.#stateOf({ ...address, id, kind, object: stored.object, manifest });
    const { clock } = this.context;
    try {
      const hasOverrides = state.scope.overrides.length > 0;
      const retryMs = hasOverrides
        ? await admitSiteOverrides(state.renderer, state, client, clock.monotonic())
        : Infinity;
      const result = await (COPIED_WORKLOAD_TYPES.includes(type) ? copyWorkload : copyDependency)(state, client, clock);
      this.#reporter.report(asWorks(state), result);
      const recheckMs = Math.min(result.recheckMs ?? Infinity, retryMs);
      return recheckMs < Infinity ? again(recheckMs) : done;
    } catch (error) {
      if (isNamespaceTerminating(error)) return again(1_000);
      const problems = [{ reason: 'ReconcileFailed', message: quote(messageOf(error)) }];
      if (!isRoutine(error)) this.#reporter.report(asWorks(state), { problems, progress: undefined });
      throw error;
    }
  }

  #stateOf(source: Source): CopyState {
    const [views, kinds, { id, type, key, namespace, kind, manifest }] = [this.#views, this.kinds.stored, source];
    const scope = withinNodeSelector(scopeOf(source, views, kinds), manifest);
    const known = this.#originals.get(id);
    const version = withConfigMarks({ manifest, overrides: scope.overrides }, { source, views, kinds });
    const renderer = known && deepEqual(known.renderer.version, version) ? known.renderer : new Renderer(kind, version);
    const writer = known?.writer ?? new CopyWriter(this.context.clock);
    const pace = known?.pace ?? new RemovalPace(this.context.clock);
    this.#originals.set(id, { renderer, writer, pace });
    const own = views.copiesOf(type, key);
    // The garbage collector is about to delete the copies of an earlier object of this name.
    const isStale = ({ originalUid = source.object.metadata.uid }: Copy) => originalUid !== source.object.metadata.uid;
    const copies = new Map(
      own.map((copy) => [copy.site, isStale(copy) ? { ...copy, isTerminating: true, object: {} } : copy]),
    );
    return { source, scope, renderer, copies, writer, pace, views, kinds, epoch: this.#triggers.epochOf(namespace!) };
  }

  /** The garbage collector deletes the copies of a deleted object, unless the user has orphaned them. */
  async #retire(id: string, object: KubeObject | undefined, client: ResourceClient): Promise<Outcome> {
    const { type, key } = addressOf(id);
    this.#originals.delete(id);
    this.#reporter.forget(id);
    if (!object || object.metadata.deletionTimestamp || type === CLAIM_TYPE) return done;
    await removeCopies({ type, object }, this.#views.copiesOf(type, key), client);
    return done;
  }

  async #reportPlacement(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const placement = this.#views.get('placements', key);
    if (!placement) this.#releases.forget(key);
    if (!placement || this.#triggers.isDue(placement.metadata.namespace!)) return done;
    const members = [...this.#views.selectedBy(placement).values()];
    const now = formatTime(this.context.clock.now());
    const status = this.#reports.statusOf(placement, members, now, this.#releases.checkedOf(placement));
    if (status) await writeStatus(client, this.kinds.byType(PLACEMENT_TYPE)!, placement, { ...placement, status });
    await this.#releases.start(placement);
    return done;
  }

  async #listFresh({ metadata }: Placement): Promise<string[]> {
    const views = [...this.#views.copied];
    await Promise.all(views.map(([, view]) => view.fresh()));
    return views.flatMap(([type, view]) =>
      Array.from(view.by('originals', metadata.namespace!), ({ key }) => idOf(type, key)),
    );
  }
}
