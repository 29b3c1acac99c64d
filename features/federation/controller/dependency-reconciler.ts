/** Sends an object other than a workload to all selected members, and to those whose workloads still need it. */
import type { KindCatalog } from '../../../runtime/kinds/kind-catalog.js';
import type { ResourceClient } from '../../../runtime/writes/resource-client.js';
import { allocationNameOf } from '../../../schemas/federation/allocation.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import { keyOf } from '../../../schemas/meta/object.js';
import { SERVICE_EXPORT_TYPE } from '../../../schemas/multicluster/multicluster-service.js';
import { inBatches } from '../../../actors/controllers/in-batches.js';
import { AUTOSCALER_TYPE, type HubViews } from './hub-views.js';
import {
  deliveryProblems,
  type ObjectResult,
  type ObjectState,
  renderFor,
  retryNoteOf,
  workWritesOf,
} from './object-plan.js';
import { idOf } from './objects/object-id.js';
import { isMemberScaled, type Source } from './objects/sources.js';
import { wasAutoscaled, type WorkItem } from './objects/work-view.js';
import { isIrreplaceable, type Target } from './objects/work-writes.js';
import { listNames } from './problems.js';
import { objectStatusOf } from './status/object-status.js';
import { writeStatus } from './status/write-status.js';

interface Scaling {
  /** The target's replicas are divided, so no member gets the autoscaler. */
  readonly isAtHub: boolean;
  readonly hasTarget: boolean;
  /** The members in which the hub leaves the target's replicas to the autoscaler. */
  readonly members: ReadonlySet<string>;
}

export class DependencyReconciler {
  /** The last status written to each custom resource. It is not repaired, because an operator at the hub may own it. */
  readonly #customStatuses = new Map<string, unknown>();

  constructor(
    private readonly views: HubViews,
    private readonly kinds: KindCatalog,
  ) {}

  forget(id: string): void {
    this.#customStatuses.delete(id);
  }

  async reconcile(state: ObjectState, client: ResourceClient): Promise<ObjectResult> {
    const { source, scope, works } = state;
    const scaling = this.#scalingOf(source);
    const isSent = (name: string) => !scaling || (!scaling.isAtHub && (scaling.members.has(name) || works.has(name)));
    const targets = this.#targetsOf(state, isSent);
    const writes = workWritesOf(state, targets, (work) => !scaling?.isAtHub && this.#isKept(state, work));
    await inBatches(writes, (write) => write(client));
    const members = Array.from(targets.keys(), (name) => scope.recipients.get(name)!);
    const active = members.filter(({ isActive }) => isActive).map(({ name }) => name);
    const behind = active.filter((name) => {
      const work = works.get(name);
      return !work?.isApplied || work.revision !== targets.get(name)!.rendered?.revision;
    });
    const reported = active.flatMap((name) => (scope.members.has(name) && works.get(name)) || []);
    // An autoscaler reports a failure in a member that its target has left.
    const counted = scaling?.members.size ? reported.filter(({ member }) => scaling.members.has(member)) : reported;
    const status = objectStatusOf(source, [...counted, ...this.#keptExportsOf(state)], behind.length === 0);
    const problems = deliveryProblems(state, members);
    if (status && !(source.kind.custom && deepEqual(this.#customStatuses.get(source.id), status))) {
      problems.push(...(await writeStatus(client, source.kind, source.object, { ...source.object, status })));
      if (source.kind.custom) this.#customStatuses.set(source.id, status);
    }
    if (scaling && !scaling.isAtHub && !scaling.hasTarget)
      return { problems, progress: 'its target runs in no member' };
    if (members.length > 0 && active.length === 0) return { problems, progress: 'no member is reachable' };
    const progress = behind.length > 0 ? `waiting for ${listNames(behind)}${retryNoteOf(reported)}` : undefined;
    return { problems, progress, ...(writes.length > 0 && { isAccepted: false }) };
  }

  /** A member that the namespace no longer permits may keep the Service's pods, and only its export reports that. */
  #keptExportsOf({ source, scope, works }: ObjectState): WorkItem[] {
    if (source.type !== SERVICE_EXPORT_TYPE) return [];
    return [...works.values()].filter(
      ({ member }) => !scope.members.has(member) && this.views.member(member)?.isActive,
    );
  }

  /** Undefined unless the object is an autoscaler. */
  #scalingOf({ type, key }: Source): Scaling | undefined {
    const autoscaler = type === AUTOSCALER_TYPE ? this.views.get('autoscalers', key) : undefined;
    if (!autoscaler)
      return type === AUTOSCALER_TYPE ? { isAtHub: false, hasTarget: false, members: new Set() } : undefined;
    const { namespace, target } = autoscaler;
    const allocation = this.views.get('allocations', keyOf(namespace, allocationNameOf(target.kind, target.name)));
    const id = idOf(this.kinds.byGroupAndKind(target.group, target.kind)?.type ?? '', keyOf(namespace, target.name));
    const works = this.views.by('works', 'source', id).filter(({ isTombstone }) => !isTombstone);
    const owners = works.filter(({ memberOwnsReplicas }) => memberOwnsReplicas);
    return {
      isAtHub: allocation?.spec.mode === 'Divide',
      hasTarget: works.length > 0,
      members: new Set(owners.map(({ member }) => member)),
    };
  }

  #targetsOf(
    { source, scope, renderer, works }: ObjectState,
    isSent: (member: string) => boolean,
  ): Map<string, Target> {
    const isAutoscaled =
      isMemberScaled(source) || this.views.has('autoscalers', 'target', `${source.kind.kind}/${source.key}`);
    const targets = new Map<string, Target>();
    for (const [name, member] of scope.recipients) {
      if (!isSent(name)) continue;
      const [rendered, work] = [renderFor(renderer, member), works.get(name)];
      targets.set(name, {
        rendered,
        labels: scope.overrides.length > 0 ? member.labels : undefined,
        memberOwnsReplicas: isAutoscaled || wasAutoscaled(work, rendered?.replicas),
      });
    }
    return targets;
  }

  /** A member that is no longer selected keeps what its remaining workloads may need, its data, and what was its own. */
  #isKept({ source, scope }: ObjectState, work: WorkItem): boolean {
    const { member, namespace } = work;
    if (!source.namespace) return source.type === 'namespaces' && scope.members.size === 0;
    if (scope.members.size === 0 || isIrreplaceable(work)) return true;
    return this.views.has('works', 'workloads', `${member}/${namespace}`);
  }
}
