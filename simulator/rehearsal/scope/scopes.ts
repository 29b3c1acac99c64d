/**
 * Reduces a copy to what a step can affect: the workloads that it moves, and those that they interact with. The others
 * are frozen, and only take up room. Pure.
 */
import { compileSelector, type LabelPredicate } from '../../../schemas/meta/label-selector.js';
import { controllerOf, type KubeObject, type Node, type Pod } from '../../../schemas/meta/object.js';
import { BUDGETS } from '../model/budgets.js';
import { idOf, objectsOf, type Step } from '../model/cluster-copy.js';
import { ClusterState } from '../model/cluster-state.js';
import { templateOf } from '../model/templates.js';
import { countWanted, namespaceOf, type Workload } from '../model/workloads.js';
import { ballastFor, ballastNamespace, withFewerPlaces } from './ballast.js';
import { interact, type Profile, profileOf } from './profiles.js';

export interface Scope {
  readonly initial: ClusterState;
  /** A pod of a higher priority than this could preempt a frozen one, which only the whole copy can show. */
  readonly frozenPriority: number;
}

/** A budget or a Service, which counts the pods of several workloads together. */
interface Group {
  readonly object: KubeObject;
  readonly members: readonly Workload[];
}

export class Scopes {
  readonly whole: Scope;
  readonly #profiles = new Map<Workload, Profile>();
  readonly #groups: readonly Group[];
  /** These may change in any run. */
  readonly #unsettled: readonly Workload[];
  readonly #quotaNamespaces: ReadonlySet<string | undefined>;

  constructor(private readonly initial: ClusterState) {
    this.whole = { initial, frozenPriority: Number.POSITIVE_INFINITY };
    const workloads = [...initial.workloads.all.values()];
    for (const it of workloads) this.#profiles.set(it, profileOf(namespaceOf(it), it.object, [...it.pods.values()]));
    this.#unsettled = workloads.filter((it) => !this.isSettled(it));
    this.#quotaNamespaces = new Set(
      objectsOf(initial.copy, 'resourcequotas').map(({ metadata }) => metadata.namespace),
    );
    const byNamespace = Map.groupBy(workloads, namespaceOf);
    const groupOf = (object: KubeObject, selects: LabelPredicate): Group => {
      const candidates = byNamespace.get(object.metadata.namespace!) ?? [];
      return { object, members: candidates.filter((it) => this.profileOf(it).labels.some(selects)) };
    };
    this.#groups = [
      ...objectsOf(initial.copy, BUDGETS).map((it) => groupOf(it, compileSelector(it['spec']?.selector))),
      ...objectsOf(initial.copy, 'services')
        .filter(({ spec }) => spec?.selector)
        .map((it) => groupOf(it, compileSelector({ matchLabels: it['spec'].selector }))),
    ];
  }

  profileOf(workload: Workload): Profile {
    return this.#profiles.get(workload)!;
  }

  isSettled(workload: Workload): boolean {
    const { pods, serving } = workload;
    return serving.size === pods.size && pods.size === countWanted(workload, this.initial);
  }

  hasQuota(workload: Workload): boolean {
    return this.#quotaNamespaces.has(namespaceOf(workload));
  }

  /** Returns the workloads that the step changes directly, or undefined if it can change any. */
  touchedBy(step: Step): readonly Workload[] | undefined {
    const { workloads } = this.initial;
    const all = [...workloads.all.values()];
    if ('nodes' in step) {
      const nodes = new Set(step.nodes);
      return all.filter(({ pods }) => [...pods.values()].some(({ spec }) => nodes.has(spec.nodeName!)));
    }
    if (step.objects.some(({ metadata }) => !metadata.namespace)) return undefined;
    const named = new Set(
      step.objects.map((it) => workloads.byUid.get(it.metadata.uid) ?? workloads.all.get(idOf(it))),
    );
    const namespaces = new Set(step.objects.filter((it) => !templateOf(it)).map(({ metadata }) => metadata.namespace));
    return all.filter((it) => named.has(it) || namespaces.has(namespaceOf(it)));
  }

  /** `moved` may leave out workloads whose pods are known to find room. Their lost pods are then not replaced. */
  of(step: Step, moved = this.touchedBy(step)): Scope {
    if (!moved) return this.whole;
    const objects = 'objects' in step ? step.objects : [];
    const moving = new Set([...moved, ...this.#unsettled]);
    const profiles = [
      ...[...moving].map((it) => this.profileOf(it)),
      ...objects.map((it) => profileOf(it.metadata.namespace!, it, [])),
    ];
    const namespaces = new Set(profiles.map(({ namespace }) => namespace));
    const grouped = this.#groups.filter(({ members }) => members.some((it) => moving.has(it)));
    const kept = new Set([...moving, ...grouped.flatMap(({ members }) => members)]);
    for (const [workload, profile] of this.#profiles) {
      const sharesQuota = this.hasQuota(workload) && namespaces.has(profile.namespace);
      if (!kept.has(workload) && (sharesQuota || profiles.some((it) => interact(it, profile)))) kept.add(workload);
    }
    // A budget that counts a frozen pod would look breached.
    const budgets = this.#groups.filter(
      ({ object, members }) => isBudget(object) && members.some((it) => kept.has(it)),
    );
    for (const { members } of budgets) for (const member of members) kept.add(member);
    if (kept.size === this.#profiles.size) return this.whole;
    for (const workload of kept) namespaces.add(namespaceOf(workload));
    return this.#freezeAllBut(kept, namespaces, new Set('nodes' in step ? step.nodes : []));
  }

  #freezeAllBut(kept: ReadonlySet<Workload>, namespaces: ReadonlySet<string>, emptied: ReadonlySet<string>): Scope {
    const { copy, workloads } = this.initial;
    const frozenBudgets = new Set(
      this.#groups
        .filter(({ object, members }) => isBudget(object) && members.some((it) => !kept.has(it)))
        .map(({ object }) => object),
    );
    const isKept = (object: KubeObject): boolean => {
      const { uid, namespace } = object.metadata;
      const workload = workloads.byUid.get(uid) ?? workloads.byUid.get(controllerOf(object)?.uid ?? '');
      if (workload) return kept.has(workload);
      // A volume stays bound only while its claim exists.
      return (
        !namespace ||
        object.kind === 'PersistentVolumeClaim' ||
        (namespaces.has(namespace) && !frozenBudgets.has(object))
      );
    };
    const objects = Object.fromEntries(Object.entries(copy.objects).map(([type, all]) => [type, all.filter(isKept)]));
    const frozen = [...this.#profiles.keys()]
      .flatMap((it) => (kept.has(it) ? [] : [...it.pods.values()]))
      .filter(({ spec }) => !emptied.has(spec.nodeName!));
    const byNode = Map.groupBy(frozen, ({ spec }) => spec.nodeName!);
    const nodes = objectsOf<Node>(copy, 'nodes');
    const podsOn = ({ metadata }: Node): Pod[] => byNode.get(metadata.name) ?? [];
    const ballast = nodes.filter((node) => podsOn(node).length > 0).map((node) => ballastFor(node, podsOn(node)));
    const reduced = {
      ...objects,
      nodes: nodes.map((node) => withFewerPlaces(node, podsOn(node).length)),
      namespaces: [...objectsOf(copy, 'namespaces'), ballastNamespace(copy.takenAt)],
      pods: [...(objects['pods'] ?? []), ...ballast],
    };
    const frozenPriority = frozen.reduce(
      (min, { spec }) => Math.min(min, spec.priority ?? 0),
      Number.POSITIVE_INFINITY,
    );
    return { initial: new ClusterState({ ...copy, objects: reduced }), frozenPriority };
  }
}

const isBudget = ({ kind }: KubeObject): boolean => kind === 'PodDisruptionBudget';
