/** Finds what selects a label that an apply changes, besides the Services and controllers that a run covers. Pure. */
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
import type { Hook } from './admission-hooks.js';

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
  return templateOf(object) ? [...findPolicyDoubts(object, old, initial), ...findUncopied(object, old, initial)] : [];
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
    ...hooks
      .filter(isAffected)
      .map(({ kind, name }) => doubt('webhook', name, `${kind} ${name} selects a label of ${whose} that changes`)),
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
