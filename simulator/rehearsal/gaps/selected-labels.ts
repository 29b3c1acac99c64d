/** Finds what selects a label that an apply changes, besides the Services and controllers that a run covers. Pure. */
import type { IPodAffinityTerm } from '../../../schemas/api/core-v1.js';
import { FEDERATED_LABEL } from '../../../schemas/federation/federated-namespace.js';
import {
  containsLabels,
  type Labels,
  matchesSelector,
  type SelectorInput,
} from '../../../schemas/meta/label-selector.js';
import { keyOfObject, type KubeObject, type Service } from '../../../schemas/meta/object.js';
import { idOf, objectsOf, type Untried } from '../model/cluster-copy.js';
import type { ClusterState } from '../model/cluster-state.js';
import { type Doubt, doubt } from '../model/doubts.js';
import { declaredPortsOf, templateOf } from '../model/templates.js';
import { namespaceOf, type Workload } from '../model/workloads.js';
import { type Hook, matchesHook } from './admission-hooks.js';

const POLICIES = 'networkpolicies.networking.k8s.io';
/** The prefixes of the labels by which a namespace configures the API server. */
const NAMESPACE_SETTINGS = ['pod-security.kubernetes.io/enforce', FEDERATED_LABEL];

interface Peer {
  readonly podSelector?: SelectorInput;
  readonly namespaceSelector?: SelectorInput;
}

function peersOf({ spec }: KubeObject): Peer[] {
  const rules: { from?: Peer[]; to?: Peer[] }[] = [...(spec?.ingress ?? []), ...(spec?.egress ?? [])];
  return rules.flatMap(({ from, to }) => from ?? to ?? []);
}

const podLabelsOf = (object: KubeObject | undefined): Labels => templateOf(object)?.metadata?.labels ?? {};

const tellsApart = (selector: SelectorInput | undefined, a: Labels | undefined, b: Labels | undefined): boolean =>
  matchesSelector(selector, a) !== matchesSelector(selector, b);

/** Nothing depends on the labels of a new object yet. */
export function findLabelDoubts(
  object: KubeObject,
  old: KubeObject | undefined,
  initial: ClusterState,
  hooks: readonly Hook[],
): Doubt[] {
  if (!old) return [];
  if (object.kind === 'Namespace') return findNamespaceDoubts(object, old, initial, hooks);
  if (!templateOf(object)) return [];
  return [
    ...findPolicyDoubts(object, old, initial),
    ...findLeftHooks(object, old, initial, hooks),
    ...findLostAffinities(object, old, initial),
    ...findUncopied(object, old, initial),
  ];
}

/** The pods may need what such a webhook has added, such as a sidecar. */
function findLeftHooks(object: KubeObject, old: KubeObject, initial: ClusterState, hooks: readonly Hook[]): Doubt[] {
  const creation = { operation: 'CREATE', group: '', resource: 'pods', namespace: object.metadata.namespace } as const;
  const sees = (hook: Hook, it: KubeObject) => matchesHook(hook, { ...creation, labels: podLabelsOf(it) }, initial);
  return hooks
    .filter((hook) => sees(hook, old) && !sees(hook, object))
    .map((hook) => doubtOfHookLabel(hook, `the pods of ${idOf(object)}`));
}

const doubtOfHookLabel = ({ kind, name }: Hook, whose: string): Doubt =>
  doubt('webhook', name, `${kind} ${name} selects a label of ${whose} that changes`);

/** The running pods of such a workload stay, but its next one may find no node. */
function findLostAffinities(object: KubeObject, old: KubeObject, { workloads }: ClusterState): Doubt[] {
  const id = idOf(object);
  const isLost = (other: Workload, { labelSelector, namespaces, namespaceSelector }: IPodAffinityTerm): boolean => {
    const isNear = !!namespaceSelector || (namespaces ?? [namespaceOf(other)]).includes(object.metadata.namespace!);
    const selects = (it: KubeObject): boolean => matchesSelector(labelSelector, podLabelsOf(it));
    return isNear && selects(old) && !selects(object);
  };
  const termsOf = (other: Workload): IPodAffinityTerm[] =>
    templateOf(other.object)?.spec?.affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  return [...workloads.all.values()]
    .filter((other) => other.id !== id && termsOf(other).some((term) => isLost(other, term)))
    .map((other) => doubt('object', id, `the podAffinity of ${other.id} selects a label that the pods of ${id} lose`));
}

function findPolicyDoubts(object: KubeObject, old: KubeObject, { copy }: ClusterState): Doubt[] {
  const isAffected = (policy: KubeObject): boolean => {
    const isNear = policy.metadata.namespace === object.metadata.namespace;
    const peers = [{ podSelector: policy['spec']?.podSelector }, ...peersOf(policy)] as Peer[];
    return peers
      .filter(({ namespaceSelector }) => isNear || namespaceSelector)
      .some(({ podSelector }) => tellsApart(podSelector, podLabelsOf(old), podLabelsOf(object)));
  };
  return objectsOf(copy, POLICIES)
    .filter(isAffected)
    .map((policy) => doubtOfPolicy(policy, `the pods of ${idOf(object)}`));
}

function doubtOfPolicy(policy: KubeObject, whose: string): Doubt {
  const key = keyOfObject(policy);
  return doubt('network-policy', key, `NetworkPolicy ${key} selects a label of ${whose} that changes`);
}

/** Without the Services or NetworkPolicies, any label or port that the pods lose may be in use. */
function findUncopied(object: KubeObject, old: KubeObject, { copy }: ClusterState): Doubt[] {
  const usableOf = (it: KubeObject): string[] => [
    ...Object.entries(podLabelsOf(it)).map(([name, value]) => `label ${name}=${value}`),
    ...declaredPortsOf(templateOf(it)).map((port) => `port ${port}`),
    ...(templateOf(it)?.spec?.containers ?? []).flatMap(({ ports = [] }) => ports.map(({ name }) => `port ${name}`)),
  ];
  const lost = usableOf(old).find((it) => !usableOf(object).includes(it));
  return (lost ? ['services', POLICIES] : [])
    .filter((type) => !copy.objects[type])
    .map((type) =>
      doubt('unreadable', type, `the pods of ${idOf(object)} lose the ${lost}, and the copy has no ${type}`),
    );
}

function findNamespaceDoubts(object: KubeObject, old: KubeObject, { copy }: ClusterState, hooks: readonly Hook[]) {
  const [before = {}, after = {}] = [old.metadata.labels, object.metadata.labels];
  const changed = Object.keys({ ...before, ...after }).filter((key) => before[key] !== after[key]);
  const whose = `the namespace ${object.metadata.name}`;
  const isAffected = ({ namespaceSelector }: Peer): boolean => tellsApart(namespaceSelector, before, after);
  const doubts: Doubt[] = [
    ...changed
      .filter((key) => NAMESPACE_SETTINGS.some((prefix) => key.startsWith(prefix)))
      .map((key) => doubt('object', idOf(object), `the label ${key} of ${whose} changes, which affects later pods`)),
    ...hooks.filter(isAffected).map((hook) => doubtOfHookLabel(hook, whose)),
    ...objectsOf(copy, POLICIES)
      .filter((policy) => peersOf(policy).some(isAffected))
      .map((policy) => doubtOfPolicy(policy, whose)),
  ];
  if (changed.length > 0 && !copy.objects[POLICIES])
    doubts.push(doubt('unreadable', POLICIES, `a label of ${whose} changes, and the copy has no ${POLICIES}`));
  return doubts;
}

/** Pods that begin to get an existing Service's traffic may be unable to answer it. */
export function findJoinedServices(object: KubeObject, old: KubeObject | undefined, state: ClusterState): Untried[] {
  const selects = ({ spec }: Service, it: KubeObject | undefined): boolean =>
    Object.keys(spec?.selector ?? {}).length > 0 && containsLabels(spec?.selector, podLabelsOf(it));
  return objectsOf<Service>(state.copy, 'services')
    .filter(({ metadata }) => metadata.namespace === object.metadata.namespace)
    .filter((service) => selects(service, object) && !selects(service, old))
    .map(({ metadata }) => ({ object: idOf(object), fields: [`labels (its pods join Service ${metadata.name})`] }));
}
