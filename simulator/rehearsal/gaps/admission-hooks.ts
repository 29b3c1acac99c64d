/** Finds the webhooks and admission policies that would see a request. None of them runs in a rehearsal. Pure. */
import { matchesSelector, type SelectorInput } from '../../../schemas/meta/label-selector.js';
import { type ClusterCopy, isAdmissionType, objectsOf, type Write } from '../model/cluster-copy.js';
import type { ClusterState } from '../model/cluster-state.js';
import { type Doubt, doubt } from '../model/doubts.js';

interface Rule {
  readonly apiGroups?: readonly string[];
  readonly resources?: readonly string[];
  readonly operations?: readonly string[];
}

/** A webhook, or the `matchConstraints` of a policy. */
export interface Hook {
  /** The kind of its configuration or policy. */
  readonly kind: string;
  readonly name: string;
  readonly rules?: readonly Rule[];
  readonly resourceRules?: readonly Rule[];
  readonly namespaceSelector?: SelectorInput;
  readonly objectSelector?: SelectorInput;
  readonly failurePolicy?: string;
}

/** The cluster works without such a webhook. */
export const isOptional = ({ failurePolicy }: Hook): boolean => failurePolicy === 'Ignore';

export const doubtOfHook = ({ kind, name }: Hook, { resource }: Write): Doubt =>
  doubt('webhook', name, `${kind} ${name} may change or refuse ${resource}`);

export function hooksOf(copy: ClusterCopy): Hook[] {
  return Object.keys(copy.objects)
    .filter(isAdmissionType)
    .flatMap((type) => objectsOf(copy, type))
    .flatMap(({ kind, metadata, webhooks, spec }) =>
      ((webhooks ?? [spec?.matchConstraints]) as Hook[]).map((hook) => ({ ...hook, kind, name: metadata.name })),
    );
}

function matchesRule({ apiGroups, resources, operations = ['*'] }: Rule, write: Write): boolean {
  const [plural, subresource] = write.resource.split('/');
  const paths = [write.resource, '*/*', `${plural}/*`, subresource ? `*/${subresource}` : '*'];
  return (
    !!apiGroups?.some((name) => name === '*' || name === write.group) &&
    !!resources?.some((name) => paths.includes(name)) &&
    operations.some((name) => name === '*' || name === write.operation)
  );
}

/** Ignores match conditions and bindings, and so errs towards a match. */
export function matchesHook(hook: Hook, write: Write, state: ClusterState): boolean {
  const { rules = hook.resourceRules, namespaceSelector = {}, objectSelector = {} } = hook;
  const labels = state.of('namespaces').get(write.namespace ?? '')?.metadata.labels ?? {};
  return (
    !!rules?.some((rule) => matchesRule(rule, write)) &&
    (Object.keys(labels).length === 0 || matchesSelector(namespaceSelector, labels)) &&
    matchesSelector(objectSelector, write.labels)
  );
}
