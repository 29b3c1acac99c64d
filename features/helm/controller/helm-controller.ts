/** Reconciles HelmCharts and HelmRollbacks. Nothing else is loaded until one of them exists. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import { type Controller, type ControllerContext, done, type Outcome } from '../../../runtime/reconcile/controller.js';
import type { OpenHelmSession } from '../helm-runner.js';
import type { NamespaceGuards } from '../../../runtime/reconcile/namespace-guards.js';
import type { View, ViewSpec } from '../../../runtime/views/view.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { HELM_CHART_TYPE, type HelmChart, releaseOfChart, secretNamesOf } from '../../../schemas/helm/helm-chart.js';
import { HELM_ROLLBACK_TYPE, type HelmRollback } from '../../../schemas/helm/helm-rollback.js';
import { keyOf, keyOfObject, type ObjectKey } from '../../../schemas/meta/object.js';
import type { Reconcilers } from './create-reconcilers.js';

export interface HelmDependencies {
  readonly kinds: KindCatalog;
  readonly guards: NamespaceGuards;
  readonly openSession: OpenHelmSession;
}

/** The key that opens the views, and the prefix of HelmRollbacks' keys. No namespace contains these characters. */
const OPEN = '*';
const ROLLBACK = 'rollback:';

const releaseKeyOf = (chart: HelmChart): ObjectKey =>
  keyOf(releaseOfChart(chart).namespace, releaseOfChart(chart).name);

const chartsView: ViewSpec<HelmChart> = {
  type: HELM_CHART_TYPE,
  project: (object) => object as HelmChart,
  indexes: {
    release: (chart) => [releaseKeyOf(chart)],
    secret: ({ metadata, spec }) => secretNamesOf(spec).map((name) => keyOf(metadata.namespace, name)),
    dependency: ({ metadata, spec }) =>
      (spec.dependsOn ?? []).map(({ namespace = metadata.namespace, name }) => keyOf(namespace, name)),
  },
};

const rollbacksView: ViewSpec<HelmRollback> = { type: HELM_ROLLBACK_TYPE, project: (object) => object as HelmRollback };

export class HelmController implements Controller {
  readonly name = 'helm-controller';
  /** More than the number of Helm processes, so that waiting objects still get a status. */
  readonly concurrency = 16;
  readonly #stopping = new AbortController();
  #context!: ControllerContext;
  #charts: View<HelmChart> | undefined;
  #rollbacks: View<HelmRollback> | undefined;
  #reconcilers: Promise<Reconcilers> | undefined;
  #leave = () => {};

  constructor(private readonly deps: HelmDependencies) {}

  async start(context: ControllerContext): Promise<void> {
    const { kinds } = this.deps;
    const types = [HELM_CHART_TYPE, HELM_ROLLBACK_TYPE];
    this.#context = context;
    this.#leave = kinds.onChange((type) => void (types.includes(type) && context.enqueue(OPEN)));
    if (types.some((type) => kinds.byType(type))) context.enqueue(OPEN);
  }

  stop(): void {
    this.#leave();
    this.#stopping.abort();
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    if (key === OPEN) return this.#open();
    const [charts, rollback] = [
      this.#charts,
      key.startsWith(ROLLBACK) && this.#rollbacks?.get(key.slice(ROLLBACK.length)),
    ];
    if (rollback) return (await this.#load()).rollbacks.reconcile(rollback, client);
    return charts?.get(key) ? (await this.#load()).charts.reconcile(key, charts, client) : done;
  }

  #load(): Promise<Reconcilers> {
    return (this.#reconcilers ??= import('./create-reconcilers.js').then(({ createReconcilers }) =>
      createReconcilers(this.deps, this.#context, this.#stopping.signal, (index, value) =>
        this.#chartsBy(index, value),
      ),
    ));
  }

  #chartsBy(index: string, value: string): ObjectKey[] {
    return Array.from(this.#charts?.by(index, value) ?? [], keyOfObject);
  }

  /** A type is served shortly after it is defined. Until then this fails and is retried. */
  async #open(): Promise<Outcome> {
    const context = this.#context;
    const open = async <P>(spec: ViewSpec<P>) => this.deps.kinds.byType(spec.type) && context.views.of(spec);
    const [charts, rollbacks] = [await open(chartsView), await open(rollbacksView)];
    const [areChartsNew, areRollbacksNew] = [charts !== this.#charts, rollbacks !== this.#rollbacks];
    [this.#charts, this.#rollbacks] = [charts, rollbacks];
    if (charts && areChartsNew)
      context.watch(charts, (chart, key) => [
        key,
        ...this.#chartsBy('release', releaseKeyOf(chart)),
        ...this.#chartsBy('dependency', key),
      ]);
    if (rollbacks && areRollbacksNew) context.watch(rollbacks, (_, key) => [ROLLBACK + key]);
    return done;
  }
}
