/** Warnings about a pod's selectors, affinities and spread constraints that match less than they seem to. */
import type { INodeAffinity, IPodAffinity, IPodSpec, ITopologySpreadConstraint } from '../../api/core-v1.js';
import { labelValue } from '../../meta/names.js';
import { nodeExpressionWarnings, nodeLabelDeprecation } from './node-label-warnings.js';
import type { Input } from '../input.js';
import type { Path } from './pod-path.js';

const REQUIRED = 'requiredDuringSchedulingIgnoredDuringExecution';
const PREFERRED = 'preferredDuringSchedulingIgnoredDuringExecution';

const selectorWarnings = (path: Path, term: { readonly labelSelector?: object } | undefined): string[] =>
  term?.labelSelector ? [] : [`${path.child('labelSelector')}: a null labelSelector results in matching no pod`];

function nodeSelectorWarnings(path: Path, selector: object): string[] {
  return Object.keys(selector).flatMap((key) => {
    const deprecation = nodeLabelDeprecation(key);
    return deprecation ? [`${path.key(key)}: ${deprecation}`] : [];
  });
}

/** Validation refuses such values only in required terms. */
const labelValueWarnings = (path: Path, values: readonly string[] = []): string[] =>
  values.flatMap((value, i) => labelValue(value).map((reason) => `${path.index(i)}: ${value} is invalid, ${reason}`));

function nodeAffinityWarnings(path: Path, affinity: Input<INodeAffinity>): string[] {
  const required = (affinity[REQUIRED]?.nodeSelectorTerms ?? []).flatMap((term, i) =>
    nodeExpressionWarnings(path.child(REQUIRED).child('nodeSelectorTerms').index(i), term),
  );
  const preferred = (affinity[PREFERRED] ?? []).flatMap(({ preference = {} }, i) => {
    const at = path.child(PREFERRED).index(i).child('preference');
    const invalid = (preference.matchExpressions ?? []).flatMap(({ values }, j) =>
      labelValueWarnings(at.child('matchExpressions').index(j).child('values'), values),
    );
    return [...nodeExpressionWarnings(at, preference), ...invalid];
  });
  return [...required, ...preferred];
}

function podAffinityWarnings(path: Path, affinity: Input<IPodAffinity>): string[] {
  const required = (affinity[REQUIRED] ?? []).flatMap((term, i) =>
    selectorWarnings(path.child(REQUIRED).index(i), term),
  );
  const preferred = (affinity[PREFERRED] ?? []).flatMap(({ podAffinityTerm }, i) =>
    selectorWarnings(path.child(PREFERRED).index(i).child('podAffinityTerm'), podAffinityTerm),
  );
  return [...required, ...preferred];
}

function spreadWarnings(path: Path, constraint: Input<ITopologySpreadConstraint>): string[] {
  const { topologyKey = '' } = constraint;
  const deprecation = nodeLabelDeprecation(topologyKey);
  const deprecated = deprecation ? [`${path.child('topologyKey')}: ${topologyKey} is ${deprecation}`] : [];
  return [...deprecated, ...selectorWarnings(path, constraint)];
}

export function placementWarnings(path: Path, spec: Input<IPodSpec>): string[] {
  const { nodeSelector, affinity, topologySpreadConstraints: constraints } = spec;
  if (!nodeSelector && !affinity && !constraints) return [];
  const at = path.child('affinity');
  return [
    ...nodeSelectorWarnings(path.child('nodeSelector'), nodeSelector ?? {}),
    ...nodeAffinityWarnings(at.child('nodeAffinity'), affinity?.nodeAffinity ?? {}),
    ...(constraints ?? []).flatMap((one, i) => spreadWarnings(path.child('topologySpreadConstraints').index(i), one)),
    ...podAffinityWarnings(at.child('podAffinity'), affinity?.podAffinity ?? {}),
    ...podAffinityWarnings(at.child('podAntiAffinity'), affinity?.podAntiAffinity ?? {}),
  ];
}
