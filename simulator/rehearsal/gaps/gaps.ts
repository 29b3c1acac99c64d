/** Finds what the simulation leaves out about a workload, so that it is never reported as safe. Pure. */
import { FEDERATED_LABEL } from '../../../schemas/federation/federated-namespace.js';
import { claimsOf } from '../../../schemas/kinds/pod/pod-claims.js';
import { PROVISIONER } from '../../../schemas/kinds/storage/volume-annotations.js';
import { deepEqual } from '../../../schemas/meta/deep-equal.js';
import type { PersistentVolumeClaim, Pod } from '../../../schemas/meta/object.js';
import { SITE_LABEL } from '../../../schemas/sites/site.js';
import {
  idOfConfigMap,
  isAdmissionType,
  type ObjectStep,
  objectsOf,
  type Question,
  type RequiredEntry,
  requiredEntries,
  requiredKeys,
  requiredNames,
  type Write,
} from '../model/cluster-copy.js';
import type { ClusterState } from '../model/cluster-state.js';
import { type Doubt, doubt, present } from '../model/doubts.js';
import { containersOf, templateOf } from '../model/templates.js';
import { namespaceOf, type Workload } from '../model/workloads.js';
import { doubtOfHook, type Hook, hooksOf, isOptional, matchesHook } from './admission-hooks.js';
import { NodeContents } from './node-contents.js';

export function findFederation(namespace: string | undefined, state: ClusterState): Doubt | undefined {
  const isFederated = state.of('namespaces').get(namespace ?? '')?.metadata.labels?.[FEDERATED_LABEL];
  return isFederated ? doubt('federation', namespace!, 'federated namespaces are not simulated') : undefined;
}

const entryText = ({ source, key }: RequiredEntry): string => `the key ${key} of ${source}`;

export const doubtOfSecretKey = (entry: RequiredEntry): Doubt =>
  doubt('secret-key', `${entry.source.split(' ')[1]}/${entry.key}`, `${entryText(entry)} is not in its manifest`);

export class Gaps {
  readonly hooks: readonly Hook[];
  /** The Secrets and keys that exist because a ready pod needs them. */
  readonly #existing: ReadonlySet<string>;
  readonly #keys: ObjectStep['keys'];
  readonly #nodes: NodeContents;

  constructor(
    private readonly initial: ClusterState,
    private readonly question: Question,
  ) {
    this.hooks = hooksOf(initial.copy);
    this.#nodes = new NodeContents(initial);
    this.#keys = 'keys' in question ? question.keys : {};
    const ready = objectsOf<Pod>(initial.copy, 'pods').filter((pod) => initial.isServing(pod));
    this.#existing = new Set(
      ready.flatMap((pod) => [...requiredKeys(pod, 'Secret'), ...requiredEntries(pod).map(entryText)]),
    );
  }

  /** With one of these, even the harm in a run may come only from the simulation. */
  findBlindSpots(workload: Workload, state: ClusterState): Doubt[] {
    const unreadable = state.copy.unreadable.filter((type) => !isAdmissionType(type));
    return present([
      ...unreadable.map((type) => doubt('unreadable', type, 'some types could not be read')),
      workload.object && findFederation(namespaceOf(workload), state),
      !workload.object && doubtOfOperator(workload),
      ...this.#podsOf(workload).flatMap((pod) => blindSpotsOfPod(pod, workload, state)),
    ]);
  }

  /**
   * With one of these, the real outcome may be worse than that of a run. Each concerns only the pods that the run has
   * added or removed. A workload that `isShort` of pods needs more, which would be like those that it has.
   */
  findDoubts(workload: Workload, state: ClusterState, isShort: boolean): Doubt[] {
    const old = this.initial.workloads.all.get(workload.id);
    const added = isShort ? this.#podsOf(workload) : [...workload.pods.values()].filter(isNotIn(old));
    const removed = [...(old?.pods.values() ?? [])].filter(isNotIn(workload));
    return present([
      doubtOfOperator(workload),
      ...added.flatMap((pod) => this.#findDoubtsOfNewPod(pod, workload, state)),
      ...removed.flatMap((pod) => this.#findDoubtsOfRemoval(pod, state)),
    ]);
  }

  #findDoubtsOfNewPod(pod: Pod, workload: Workload, state: ClusterState): (Doubt | false | undefined)[] {
    // An optional webhook counts only if it has changed this workload's pods in a way that affects their placement.
    const hooks = this.hooks.filter((hook) => !isOptional(hook) || this.#hasMutatedPods(workload));
    return [
      ...['pods', 'pods/binding'].flatMap((resource) => matchHooks(hooks, writeOf(pod, 'CREATE', resource), state)),
      !!pod.spec.readinessGates?.length && doubt('gate', workload.id, 'its readiness gates are not simulated'),
      ...requiredKeys(pod, 'Secret').map((key) => this.#doubtSecret(key)),
      ...requiredEntries(pod).map((entry) => this.#doubtEntry(entry)),
      ...this.#nodes.findDoubts(pod, workload, state),
      ...requiredNames(pod, 'Volume').map((type) =>
        doubt('volume', type, `its inline ${type} volume is not simulated`),
      ),
    ];
  }

  #findDoubtsOfRemoval(pod: Pod, state: ClusterState): Doubt[] {
    const evictions = this.question.action === 'drain' ? [writeOf(pod, 'CREATE', 'pods/eviction')] : [];
    return [writeOf(pod, 'DELETE', 'pods'), ...evictions].flatMap((write) => matchHooks(this.hooks, write, state));
  }

  #doubtSecret(key: string): Doubt | undefined {
    if (this.#existing.has(key) || `Secret ${key}` in this.#keys) return undefined;
    return doubt('secret-name', key, `Secret ${key} may not exist`);
  }

  /** Kubelets knows whether a ConfigMap that was read has the key. */
  #doubtEntry(entry: RequiredEntry): Doubt | undefined {
    const [[kind, key = ''], known] = [entry.source.split(' '), this.#keys[entry.source]];
    if (this.#existing.has(entryText(entry)) || known?.includes(entry.key)) return undefined;
    const text = `${entryText(entry)} may not exist`;
    if (kind === 'ConfigMap') return known ? undefined : doubt('uncompared', idOfConfigMap(key), text);
    return known ? doubtOfSecretKey(entry) : doubt('secret-key', `${key}/${entry.key}`, text);
  }

  /** Whether a ready pod has other containers or requests than its template. */
  #hasMutatedPods({ id }: Workload): boolean {
    const old = this.initial.workloads.all.get(id);
    const planned = containersOf(templateOf(old?.object));
    return this.initial.serving(old).some((pod) => {
      const actual = containersOf(pod);
      const hasRequests = (wanted: object | undefined, i: number) =>
        deepEqual({ ...actual[i]!.resources?.requests, ...wanted }, { ...actual[i]!.resources?.requests });
      return actual.length !== planned.length || !planned.every((it, i) => hasRequests(it.resources?.requests, i));
    });
  }

  #podsOf({ id, pods }: Workload): Pod[] {
    return [...new Set([...(this.initial.workloads.all.get(id)?.pods.values() ?? []), ...pods.values()])];
  }
}

const isNotIn =
  (workload: Workload | undefined) =>
  ({ metadata }: Pod): boolean =>
    !workload?.pods.has(metadata.uid);

function writeOf({ metadata: { namespace, labels } }: Pod, operation: Write['operation'], resource: string): Write {
  return { operation, group: '', resource, namespace, labels };
}

export const matchHooks = (hooks: readonly Hook[], write: Write, state: ClusterState): Doubt[] =>
  hooks.filter((hook) => matchesHook(hook, write, state)).map((hook) => doubtOfHook(hook, write));

const doubtOfOperator = ({ operator }: Workload): Doubt | undefined =>
  operator ? doubt('operator', operator, `the operator of its ${operator} is not simulated`) : undefined;

function blindSpotsOfPod(pod: Pod, { id }: Workload, state: ClusterState): (Doubt | false | undefined | '')[] {
  const { schedulerName = 'default-scheduler', nodeName = '', resourceClaims, schedulingGates } = pod.spec;
  const finalizer = pod.metadata.finalizers?.find((name) => name !== 'batch.kubernetes.io/job-tracking');
  const site = state.of('nodes').get(nodeName)?.metadata.labels?.[SITE_LABEL];
  return [
    schedulerName !== 'default-scheduler' &&
      doubt('scheduler', schedulerName, `its scheduler ${schedulerName} is not simulated`),
    !!resourceClaims?.length && doubt('resource-claim', id, 'its ResourceClaims are not simulated'),
    !!schedulingGates?.length && doubt('gate', id, 'its scheduling gates are not simulated'),
    finalizer && doubt('finalizer', finalizer, `its finalizer ${finalizer} is not simulated`),
    site && doubt('site', site, 'the policies of its site are not simulated'),
    ...claimsOf(pod).map(({ key }) => {
      const claim = state.of<PersistentVolumeClaim>('persistentvolumeclaims').get(key);
      const name = !claim?.spec.volumeName && claim?.metadata.annotations?.[PROVISIONER];
      return name && doubt('provisioner', name, `the provisioner ${name} of its new volume is not simulated`);
    }),
  ];
}
