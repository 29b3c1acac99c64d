/**
 * Evaluates NetworkPolicies for one connection, rule by rule. Each rule is compiled exactly as nodes compile it, so the
 * result matches theirs. Pure.
 */
import { parseIp } from '../../schemas/go/ip-address.js';
import { type Labels, matchesSelector } from '../../schemas/meta/label-selector.js';
import { type NetworkPolicy, type AllowRule, compilePolicy } from '../policies/compile-policy.js';
import { elementsOf, type PodSet, type PolicyPod } from '../policies/pod-sets.js';

export type Direction = 'in' | 'out';
type Ingress = NonNullable<NonNullable<NetworkPolicy['spec']>['ingress']>[number];

/** An ingress or egress rule. `peers` is its `from` or `to`. */
export interface Rule {
  readonly peers?: Ingress['from'];
  readonly ports?: Ingress['ports'];
}

export interface Side {
  readonly address: string;
  /** Absent if the address does not belong to a pod that policies can select. */
  readonly pod?: PolicyPod | undefined;
}

export interface Connection {
  readonly from: Side;
  readonly to: Side;
  readonly protocol: string;
  readonly port: number;
}

export interface KnownPolicies {
  readonly policies: readonly NetworkPolicy[];
  /** The labels of the namespaces of both sides, by name. */
  readonly namespaces: ReadonlyMap<string, Labels>;
}

export interface EvaluatedRule extends Rule {
  readonly isPeer: boolean;
  readonly isPort: boolean;
}

export interface EvaluatedPolicy {
  readonly policy: NetworkPolicy;
  /** In the policy's own order. */
  readonly rules: readonly EvaluatedRule[];
}

const compile = (policy: NetworkPolicy) => compilePolicy(policy, (set) => JSON.stringify(set));

/** Evaluates the policies that apply to the source's egress (`out`) or the destination's ingress (`in`). */
export function evaluatePolicies(
  known: KnownPolicies,
  direction: Direction,
  connection: Connection,
): readonly EvaluatedPolicy[] {
  const { pod } = direction === 'in' ? connection.to : connection.from;
  const limits = (policy: NetworkPolicy) => {
    const { namespace, selector, [direction]: passages } = compile(policy);
    return passages !== undefined && namespace === pod?.namespace && matchesSelector(selector, pod.labels);
  };
  return known.policies.filter(limits).map((policy) => {
    const permits = (rule: Rule) => allows(withOnly(policy, direction, rule), direction, connection, known.namespaces);
    const rules = rulesOf(policy, direction).map(({ peers, ports }) => ({
      peers,
      ports,
      isPeer: permits({ peers }),
      isPort: permits({ ports }),
    }));
    return { policy, rules };
  });
}

/** Traffic is allowed if no policy applies, or if any rule of any policy matches. */
export const isAllowed = (evaluated: readonly EvaluatedPolicy[]): boolean =>
  evaluated.length === 0 || evaluated.some(({ rules }) => rules.some(({ isPeer, isPort }) => isPeer && isPort));

const rulesOf = ({ spec }: NetworkPolicy, direction: Direction): readonly Rule[] =>
  direction === 'in'
    ? (spec?.ingress ?? []).map(({ from, ports }) => ({ peers: from, ports }))
    : (spec?.egress ?? []).map(({ to, ports }) => ({ peers: to, ports }));

function withOnly(policy: NetworkPolicy, direction: Direction, { peers, ports }: Rule): NetworkPolicy {
  const rules = direction === 'in' ? { ingress: [{ from: peers, ports }] } : { egress: [{ to: peers, ports }] };
  return { ...policy, spec: { ...policy.spec, ...rules } };
}

function allows(
  policy: NetworkPolicy,
  direction: Direction,
  connection: Connection,
  namespaces: KnownPolicies['namespaces'],
) {
  const { sets, [direction]: passages = [] } = compile(policy);
  const { to, protocol, port } = connection;
  const other = direction === 'in' ? connection.from : to;
  const isIn = (set: PodSet | undefined, { pod }: Side, element: string) =>
    set !== undefined && pod !== undefined && elementsOf(set, pod, namespaces.get(pod.namespace)).includes(element);
  return passages.some(
    ({ pods, ranges, ports, ends }: AllowRule) =>
      (pods === undefined || isIn(sets.get(pods), other, other.address)) &&
      (ranges === undefined || ranges.some((range) => hasAddress(range, other.address))) &&
      (ports === undefined || (ports.protocol === protocol && ports.ranges.some((range) => hasPort(range, port)))) &&
      (ends === undefined || isIn(sets.get(ends), to, `${to.address} ${protocol} ${port}`)),
  );
}

function hasAddress(range: string, text: string): boolean {
  const [address, first, last] = [text, ...range.split('-')].map(parseIp);
  if (!address || !first || !last) return false;
  return address.family === first.family && address.value >= first.value && address.value <= last.value;
}

function hasPort(range: string, port: number): boolean {
  const [first = 0, last = first] = range.split('-').map(Number);
  return port >= first && port <= last;
}
