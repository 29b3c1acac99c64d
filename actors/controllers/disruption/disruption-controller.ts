/** Maintains the status of PodDisruptionBudgets: https://kubernetes.io/docs/concepts/workloads/pods/disruptions/. */
import { InternalError } from '../../../schemas/errors.js';
import { type BudgetStatus, BUDGETS, covers, SYNC_FAILED } from '../../../schemas/kinds/policy/disruptions.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { selectorText } from '../../../schemas/meta/label-selector.js';
import {
  type KubeObject,
  keyOfObject,
  type ObjectKey,
  type PodDisruptionBudget,
} from '../../../schemas/meta/object.js';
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
import type { View } from '../../../runtime/views/view.js';
import { budgetStatus, disruptedOf, type Disrupted, expectationOf, failedStatus, needsScale } from './budget-status.js';
import { budgetsView, labelKeyOf } from './budget-view.js';
import { labelIndexKeys } from '../label-index.js';
import { type PodItem, podsView } from '../pod-view.js';
import { WorkloadScales } from './workload-scales.js';

const UNMANAGED =
  'were found to be unmanaged. As a result, the status of the PDB cannot be calculated correctly, which may result in undefined behavior. To account for these pods please set ".spec.minAvailable" field of the PDB to an integer value.';

/** Retry interval after a failure. The pods' controller may be defined, or report its scale, only later. */
const FAILURE_RETRY_MS = 30_000;

/** A pod's controller cannot be found, so the budget cannot be computed. */
class UnknownScale extends Error {}

export class DisruptionController implements Controller {
  readonly name = 'disruption-controller';
  readonly component = 'controllermanager';
  readonly home = podsHome;
  readonly concurrency = 4;
  readonly #scales: WorkloadScales;
  #context!: ControllerContext;
  #budgets!: View<PodDisruptionBudget>;
  #pods!: View<PodItem>;

  constructor(kinds: KindCatalog) {
    this.#scales = new WorkloadScales(kinds);
  }

  async start(context: ControllerContext): Promise<void> {
    this.#context = context;
    const { views } = context;
    [this.#budgets, this.#pods] = await Promise.all([views.of(budgetsView), views.of(podsView)]);
    const scales = await this.#scales.open(views);
    context.watch(this.#budgets, (_, key) => [key]);
    context.watch(this.#pods, (pod) => this.#keysOf(pod));
    // Most writes change only a workload's status, and each budget would count its pods again.
    for (const view of scales)
      context.watchChanges(view, ({ before, after }) =>
        deepEqual(before, after) ? [] : this.#scaledKeys((after ?? before)!.namespace),
      );
  }

  #keysOf({ namespace, labels }: PodItem): ObjectKey[] {
    if (this.#budgets.size === 0) return [];
    const keys: ObjectKey[] = [];
    for (const label of labelIndexKeys({ namespace, labels })) {
      for (const budget of this.#budgets.by('label', label))
        if (covers(budget, namespace, labels)) keys.push(keyOfObject(budget));
    }
    return keys;
  }

  #scaledKeys(namespace: string): ObjectKey[] {
    if (this.#budgets.size === 0) return [];
    return [...this.#budgets.by('namespace', namespace)].filter(needsScale).map(keyOfObject);
  }

  async reconcile(key: ObjectKey, client: ResourceClient): Promise<Outcome> {
    const budget = this.#budgets.get(key);
    if (!budget) return done;
    const nowMs = this.#context.clock.now();
    const pods = this.#podsOf(budget);
    const disrupted = disruptedOf(budget, pods, nowMs);
    const status = await this.#statusOf(budget, pods, disrupted, nowMs, client);
    for (const pod of disrupted.overdue) this.#reportOverdue(pod, budget);
    if (!deepEqual(status, budget.status)) await this.#write(budget, status, client);
    if (status.conditions?.some(({ reason }) => reason === SYNC_FAILED)) return again(FAILURE_RETRY_MS);
    return Number.isFinite(disrupted.nextMs) ? again(disrupted.nextMs - nowMs + 1) : done;
  }

  #podsOf(budget: PodDisruptionBudget): PodItem[] {
    const { namespace = '' } = budget.metadata;
    const pods: PodItem[] = [];
    for (const pod of this.#pods.by('label', labelKeyOf(budget))) {
      if (covers(budget, namespace, pod.labels)) pods.push(pod);
    }
    if (pods.length === 0) this.#context.events.record(budget, 'Normal', 'NoPods', 'No matching pods found');
    return pods;
  }

  async #statusOf(
    budget: PodDisruptionBudget,
    pods: readonly PodItem[],
    disrupted: Disrupted,
    nowMs: number,
    client: ResourceClient,
  ): Promise<BudgetStatus> {
    try {
      const scale = needsScale(budget) ? await this.#scaleOf(budget, pods, client) : 0;
      return budgetStatus(budget, pods, expectationOf(budget, pods.length, scale), disrupted, nowMs);
    } catch (error) {
      if (!(error instanceof UnknownScale || error instanceof InternalError)) throw error;
      const reason = `Failed to calculate the number of expected pods: ${error.message}`;
      this.#context.events.record(budget, 'Warning', 'CalculateExpectedPodCountFailed', reason);
      return failedStatus(budget, error.message, nowMs);
    }
  }

  /** Returns the total desired replica count of the pods' controllers. Throws UnknownScale or InternalError. */
  async #scaleOf(budget: PodDisruptionBudget, pods: readonly PodItem[], client: ResourceClient): Promise<number> {
    const replicas = new Map<string, number>();
    const oneOfEach = new Map(pods.map((pod) => [pod.controller?.uid, pod]));
    for (const { controller, namespace, name } of oneOfEach.values()) {
      if (!controller) continue;
      const scale = await this.#scales.of(controller, namespace, client);
      if (!scale) throw new UnknownScale(`found no controllers for pod ${JSON.stringify(name)}`);
      replicas.set(scale.uid, scale.replicas);
    }
    if (oneOfEach.has(undefined)) {
      const selector = selectorText(budget.spec?.selector as never);
      const message = `Pods selected by this PodDisruptionBudget (selector: ${selector}) ${UNMANAGED}`;
      this.#context.events.record(budget, 'Warning', 'UnmanagedPods', message);
    }
    return [...replicas.values()].reduce((total, count) => total + count, 0);
  }

  async #write(budget: PodDisruptionBudget, status: BudgetStatus, client: ResourceClient): Promise<void> {
    const { uid, resourceVersion } = budget.metadata;
    const preconditions = { uid, resourceVersion };
    await client.replace(BUDGETS, { ...budget, status } as KubeObject, { target: 'status', preconditions });
  }

  #reportOverdue({ namespace, name, uid }: PodItem, { metadata }: PodDisruptionBudget): void {
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { namespace, name, uid } };
    const message = `Pod was expected by PDB ${metadata.namespace}/${metadata.name} to be deleted but it wasn't`;
    this.#context.events.record(pod, 'Warning', 'NotDeleted', message);
  }
}
