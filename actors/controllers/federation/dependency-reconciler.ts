/** Sends an object other than a workload to all selected members. */
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { type Allocation, allocationNameOf } from '../../../schemas/federation/allocation.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { keyOf } from '../../../schemas/meta/object.js';
import { inBatches } from '../in-batches.js';
import { apportion } from './allocation/division.js';
import { AUTOSCALER_TYPE, type HubViews } from './hub-views.js';
import { deliveryProblems, type ObjectResult, type ObjectState, renderFor, workWritesOf } from './object-plan.js';
import { renderedOf, withSpec } from './objects/renderer.js';
import type { Source } from './objects/sources.js';
import type { WorkItem } from './objects/work-view.js';
import type { Target } from './objects/work-writes.js';
import { listNames } from './problems.js';
import { objectStatusOf } from './status/object-status.js';
import { writeStatus } from './status/write-status.js';

export class DependencyReconciler {
  /** The last status written to each custom resource. It is not repaired, because an operator at the hub may own it. */
  readonly #customStatuses = new Map<string, unknown>();

  constructor(private readonly views: HubViews) {}

  forget(id: string): void {
    this.#customStatuses.delete(id);
  }

  async reconcile(state: ObjectState, client: ResourceClient): Promise<ObjectResult> {
    const { source, scope, works } = state;
    const division = this.#divisionOf(source);
    const targets = this.#targetsOf(state, division);
    await inBatches(
      workWritesOf(state, targets, (work) => this.#isKept(state, work, division)),
      (write) => write(client),
    );
    const members = Array.from(targets.keys(), (name) => scope.members.get(name)!);
    const active = members.filter(({ isActive }) => isActive).map(({ name }) => name);
    const behind = active.filter((name) => {
      const work = works.get(name);
      return !work?.isApplied || work.revision !== targets.get(name)!.rendered?.revision;
    });
    const reported = active.flatMap((name) => works.get(name) ?? []);
    const status = objectStatusOf(source, reported, behind.length === 0);
    const problems = deliveryProblems(state, members);
    if (status && !(source.kind.custom && deepEqual(this.#customStatuses.get(source.id), status))) {
      problems.push(...(await writeStatus(client, source.kind, source.object, { ...source.object, status })));
      if (source.kind.custom) this.#customStatuses.set(source.id, status);
    }
    if (members.length > 0 && active.length === 0) return { problems, progress: 'no member is reachable' };
    return { problems, progress: behind.length > 0 ? `waiting for ${listNames(behind)}` : undefined };
  }

  /** The Allocation of an autoscaler's target, if its replicas are divided. */
  #divisionOf({ type, key }: Source): Allocation | undefined {
    const autoscaler = type === AUTOSCALER_TYPE ? this.views.get('autoscalers', key) : undefined;
    if (!autoscaler) return undefined;
    const { namespace, target } = autoscaler;
    const allocation = this.views.get('allocations', keyOf(namespace, allocationNameOf(target.kind, target.name)));
    return allocation?.spec.mode === 'Divide' ? allocation : undefined;
  }

  #targetsOf({ source, scope, renderer }: ObjectState, division: Allocation | undefined): Map<string, Target> {
    const memberOwnsReplicas = this.views.has('autoscalers', 'target', `${source.kind.kind}/${source.key}`);
    const targets = new Map<string, Target>();
    for (const [name, member] of scope.members)
      targets.set(name, { rendered: renderFor(renderer, member), memberOwnsReplicas });
    return division ? this.#divideBounds(source, targets, division) : targets;
  }

  /** Each member with a share runs the autoscaler, with its part of the bounds. It goes on while the hub is down. */
  #divideBounds({ key }: Source, targets: ReadonlyMap<string, Target>, { spec }: Allocation): Map<string, Target> {
    const { min, max } = this.views.get('autoscalers', key)!;
    const shares = new Map(spec.clusters.filter(({ replicas }) => replicas > 0).map((one) => [one.name, one.replicas]));
    const [mins, maxes] = [apportion(min, shares), apportion(max, shares)];
    const divided = new Map<string, Target>();
    for (const [name, minReplicas] of mins) {
      const { rendered } = targets.get(name) ?? {};
      const bounds = { minReplicas, maxReplicas: Math.max(minReplicas, maxes.get(name)!) };
      if (targets.has(name))
        divided.set(name, {
          rendered: rendered && renderedOf(withSpec(rendered.manifest, bounds)),
          memberOwnsReplicas: false,
        });
    }
    return divided;
  }

  /** A member that is no longer selected keeps what its remaining workloads may need, and the data of its claims. */
  #isKept({ source, scope }: ObjectState, { member, namespace }: WorkItem, division: Allocation | undefined): boolean {
    if (division) return division.spec.clusters.some(({ name }) => name === member);
    if (!source.namespace) return source.type === 'namespaces' && scope.members.size === 0;
    if (scope.members.size === 0 || source.type === 'persistentvolumeclaims') return true;
    return this.views.has('works', 'workloads', `${member}/${namespace}`);
  }
}
