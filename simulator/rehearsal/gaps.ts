/** Finds what the simulation leaves out, so that it is never reported as safe. Pure. */
import { FEDERATED_LABEL } from '../../schemas/federation/federated-namespace.js';
import { kindOfObject } from '../../schemas/kind-registry.js';
import { claimsOf } from '../../schemas/kinds/pod/pod-claims.js';
import { PROVISIONER } from '../../schemas/kinds/storage/volume-annotations.js';
import { matchesSelector, type SelectorInput } from '../../schemas/meta/label-selector.js';
import type { KubeObject, PersistentVolumeClaim, Pod } from '../../schemas/meta/object.js';
import { SITE_LABEL } from '../../schemas/sites/site.js';
import { findChangeDoubts, findNewImages } from './change-gaps.js';
import { isAdmissionType, objectsOf, type Question, requiredKeys, requiredNames } from './model/cluster-copy.js';
import type { ClusterState } from './model/cluster-state.js';
import type { Workload } from './model/workloads.js';

type Rules = readonly { readonly apiGroups?: readonly string[]; readonly resources?: readonly string[] }[];

/** A webhook, or the `matchConstraints` of a policy. */
interface Hook {
  readonly name: string;
  readonly rules?: Rules;
  readonly resourceRules?: Rules;
  readonly namespaceSelector?: SelectorInput;
  readonly objectSelector?: SelectorInput;
}

const FEDERATED = 'federated namespaces are not simulated';

const present = (texts: readonly (string | false | undefined)[]): string[] => [
  ...new Set(texts.filter((text): text is string => !!text)),
];

/** What a pod needs and a copy does not contain. */
const unseenNeedsOf = (pod: Pod): string[] => [
  ...requiredKeys(pod, 'Secret').map((key) => `Secret ${key}`),
  ...requiredNames(pod, 'Key').map((name) => `the key ${name} in ${pod.metadata.namespace}`),
];

export class Gaps {
  readonly #hooks: readonly Hook[];
  /** The Secrets and keys that exist because a ready pod needs them, or the step creates them. */
  readonly #existing: ReadonlySet<string>;
  readonly #skipped: readonly string[];

  constructor(
    private readonly initial: ClusterState,
    private readonly question: Question,
  ) {
    const types = Object.keys(initial.copy.objects).filter(isAdmissionType);
    this.#hooks = types
      .flatMap((type) => objectsOf(initial.copy, type))
      .flatMap(({ kind, metadata, webhooks, spec }) =>
        ((webhooks ?? [spec?.matchConstraints]) as Hook[]).map((hook) => ({
          ...hook,
          name: `${kind} ${metadata.name}`,
        })),
      );
    this.#skipped = 'skipped' in question ? question.skipped : [];
    const ready = objectsOf<Pod>(initial.copy, 'pods').filter((pod) => initial.isServing(pod));
    this.#existing = new Set([...ready.flatMap(unseenNeedsOf), ...this.#skipped]);
  }

  /** With one of these, even the harm in a run may come only from the simulation. */
  findBlindSpots(workload: Workload, state: ClusterState): string[] {
    const unreadable = state.copy.unreadable.filter((type) => !isAdmissionType(type));
    return present([
      unreadable.length > 0 && 'some types could not be read',
      workload.object && this.#namespaceLabels(workload.object, state)[FEDERATED_LABEL] && FEDERATED,
      !workload.object && workload.operator && `the operator of its ${workload.operator} is not simulated`,
      ...this.#podsOf(workload).flatMap((pod) => blindSpotsOfPod(pod, state)),
    ]);
  }

  /** With one of these, the real outcome may be worse than that of a run. */
  findDoubts(workload: Workload, state: ClusterState): string[] {
    return present([
      workload.operator && `the operator of its ${workload.operator} is not simulated`,
      ...this.#podsOf(workload).flatMap((pod) => [
        ...this.#matchHooks(pod, state),
        !!pod.spec.readinessGates?.length && 'its readiness gates are not simulated',
        ...unseenNeedsOf(pod).map((need) => !this.#existing.has(need) && `${need} may not exist`),
        ...requiredNames(pod, 'Volume').map((type) => `its inline ${type} volume is not simulated`),
      ]),
    ]);
  }

  /** The doubts about the whole question. */
  get doubts(): string[] {
    const { question, initial } = this;
    const objects = 'objects' in question ? question.objects : [];
    const cordoned = question.action === 'drain' ? question.nodes : [];
    const { unreadable } = initial.copy;
    return present([
      unreadable.length > 0 && `these types could not be listed: ${unreadable.join(', ')}`,
      ...this.#skipped.map((name) => `${name} is not simulated`),
      ...cordoned.flatMap((name) => this.#matchHooks(initial.of('nodes').get(name)!, initial)),
      ...objects.flatMap((object) => [
        ...this.#matchHooks(object, initial),
        this.#namespaceLabels(object, initial)[FEDERATED_LABEL] && FEDERATED,
        ...(object.kind === 'Deployment'
          ? this.#matchHooks(
              { ...object, kind: 'ReplicaSet', metadata: { ...object.metadata, ...object['spec'].template.metadata } },
              initial,
            )
          : []),
        ...findChangeDoubts(question.action === 'delete' ? 'delete' : 'apply', object, initial),
      ]),
    ]);
  }

  get notSimulated(): string[] {
    const workloads = [...this.initial.workloads.all.values()];
    const images = this.question.action === 'apply' ? findNewImages(this.question.objects, this.initial) : [];
    const operators = present(workloads.map(({ operator }) => operator));
    return present([
      'applications, traffic and image pulls (new pods are assumed to start)',
      'pod and node autoscalers, CronJobs, and custom settings of the scheduler and controllers',
      this.#hooks.length > 0 && `admission webhooks and policies (${this.#hooks.length})`,
      operators.length > 0 && `the operators of ${operators.join(', ')}`,
      images.length > 0 && `whether these new images exist and start: ${images.join(', ')}`,
      this.#skipped.join(', '),
    ]);
  }

  #podsOf({ id, pods }: Workload): Pod[] {
    return [...new Set([...(this.initial.workloads.all.get(id)?.pods.values() ?? []), ...pods.values()])];
  }

  #namespaceLabels({ metadata }: KubeObject, state: ClusterState): Record<string, string> {
    return state.of('namespaces').get(metadata.namespace ?? '')?.metadata.labels ?? {};
  }

  /** Ignores operations, match conditions and bindings, and so errs towards a match. */
  #matchHooks(object: KubeObject, state: ClusterState): string[] {
    const [{ group, plural }, labels] = [kindOfObject(object)!, this.#namespaceLabels(object, state)];
    const paths = ['*', plural].flatMap((name) => ['', '/*', '/eviction', '/binding'].map((sub) => name + sub));
    const matches = ({ rules, resourceRules, namespaceSelector = {}, objectSelector = {} }: Hook) =>
      (rules ?? resourceRules)?.some(
        ({ apiGroups, resources }) =>
          apiGroups?.some((name) => name === '*' || name === group) && resources?.some((name) => paths.includes(name)),
      ) &&
      (Object.keys(labels).length === 0 || matchesSelector(namespaceSelector, labels)) &&
      matchesSelector(objectSelector, object.metadata.labels);
    return this.#hooks.filter(matches).map(({ name }) => `${name} may change or refuse ${plural}`);
  }
}

function blindSpotsOfPod(pod: Pod, state: ClusterState): (string | false | undefined)[] {
  const { schedulerName = 'default-scheduler', nodeName = '', resourceClaims, schedulingGates } = pod.spec;
  const finalizer = pod.metadata.finalizers?.find((name) => name !== 'batch.kubernetes.io/job-tracking');
  return [
    schedulerName !== 'default-scheduler' && `its scheduler ${schedulerName} is not simulated`,
    !!resourceClaims?.length && 'its ResourceClaims are not simulated',
    !!schedulingGates?.length && 'its scheduling gates are not simulated',
    finalizer && `its finalizer ${finalizer} is not simulated`,
    state.of('nodes').get(nodeName)?.metadata.labels?.[SITE_LABEL] && 'the policies of its site are not simulated',
    ...claimsOf(pod).map(({ key }) => {
      const claim = state.of<PersistentVolumeClaim>('persistentvolumeclaims').get(key);
      const provisioner = !claim?.spec.volumeName && claim?.metadata.annotations?.[PROVISIONER];
      return provisioner && `the provisioner ${provisioner} of its new volume is not simulated`;
    }),
  ];
}
