/**
 * An API-initiated eviction takes one disruption from the budget that covers the pod:
 * https://kubernetes.io/docs/concepts/scheduling-eviction/api-eviction/
 */
import { NotFoundError, StatusError, TimeoutError } from '../../schemas/errors.js';
import {
  BUDGETS,
  budgetOf,
  isTerminatingOrFinished,
  isExemptFromBudget,
  needsNoBudget,
  withDisruption,
} from '../../schemas/kinds/policy/disruptions.js';
import { eviction as limits } from '../../schemas/limits.js';
import { keyOfObject, type Pod, type PodDisruptionBudget } from '../../schemas/meta/object.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { AdmissionPlugin, Hold } from '../../runtime/writes/admission-plugin.js';
import type { ResourceClient } from '../../runtime/writes/resource-client.js';

export const disruptionBudgets = (caches: ResourceCaches, clock: Clock): AdmissionPlugin => ({
  name: 'DisruptionBudgets',
  handles: ({ definition, operation, subresource }) =>
    definition.type === 'pods' && operation === 'CREATE' && subresource === 'eviction',
  reserve: ({ oldObject, dryRun }, client) => new BudgetHold(oldObject as Pod, dryRun, { caches, clock, client }),
});

interface BudgetDependencies {
  readonly caches: ResourceCaches;
  readonly clock: Clock;
  /** A client with the control plane's identity. */
  readonly client: ResourceClient;
}

class BudgetHold implements Hold {
  dependsOnVersion = false;

  constructor(
    private readonly pod: Pod,
    private readonly isDryRun: boolean,
    private readonly deps: BudgetDependencies,
  ) {}

  async acquire(): Promise<undefined> {
    const { pod } = this;
    if (isTerminatingOrFinished(pod)) return;
    const budget = needsNoBudget(pod) ? undefined : await this.#currentBudget();
    this.dependsOnVersion = needsNoBudget(pod) || (budget !== undefined && isExemptFromBudget(budget, pod));
    if (budget && !this.dependsOnVersion) await this.#takeFrom(budget);
  }

  /** There is nothing to release: the disruption controller drops an entry whose pod still exists after two minutes. */
  async settle(): Promise<void> {}

  /** Throws a 500 StatusError if several budgets cover the pod. */
  async #currentBudget(): Promise<PodDisruptionBudget | undefined> {
    const { caches } = this.deps;
    const cache = caches.loaded(BUDGETS) ?? (await caches.of(BUDGETS));
    await cache.fresh();
    const budgets = cache.list(this.pod.metadata.namespace).map(({ object }) => object as PodDisruptionBudget);
    return budgetOf(this.pod, budgets);
  }

  async #takeFrom(first: PodDisruptionBudget): Promise<void> {
    const { client, clock } = this.deps;
    let budget = first;
    for (let tries = 1; ; tries++) {
      const status = withDisruption(budget, this.pod.metadata.name, clock.now());
      if (this.isDryRun) return;
      try {
        await client.replace(BUDGETS, { ...budget, status }, { target: 'status' });
        return;
      } catch (error) {
        if (!(error instanceof StatusError) || error.reason !== 'Conflict') throw error;
        if (tries === limits.triesMax) throw tooManyConflicts(first);
      }
      const stored = await client.read(BUDGETS, keyOfObject(first));
      if (!stored)
        throw new NotFoundError({ group: 'policy', resource: 'poddisruptionbudgets', name: first.metadata.name });
      budget = stored.object as PodDisruptionBudget;
    }
  }
}

function tooManyConflicts({ metadata }: PodDisruptionBudget): TimeoutError {
  const message = `couldn't update PodDisruptionBudget ${JSON.stringify(metadata.name)} due to conflicts`;
  return new TimeoutError(message, { retryAfterSeconds: 10 });
}
