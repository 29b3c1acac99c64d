/** Formats an evaluated policy as text, one line per rule. Pure. */
import { selectorText } from '../../schemas/meta/label-selector.js';
import type { EvaluatedPolicy, EvaluatedRule, Rule, Direction } from './policy-verdict.js';

type Peer = NonNullable<Rule['peers']>[number];
type Port = NonNullable<Rule['ports']>[number];

export const directionNames = { in: 'ingress', out: 'egress' } as const;

/** `other` names the peer. `port` is formatted like `8080/TCP`. */
export function ruleLines(
  { policy, rules }: EvaluatedPolicy,
  direction: Direction,
  other: string,
  port: string,
): string[] {
  const { namespace = '', name } = policy.metadata;
  if (rules.length === 0)
    return [`${namespace}/${name} has no ${directionNames[direction]} rule, so it allows nothing`];
  const reason = ({ peers = [], ports = [], isPeer, isPort }: EvaluatedRule) => {
    const peersText = peers.map((peer) => peerText(peer, namespace)).join(' or ') || 'any peer';
    const where = ports.map(portText).join(', ') || 'any port';
    if (isPeer && isPort) return `allows it (${peersText}; ${where})`;
    const reasons = [
      ...(isPeer ? [] : [`${other} does not match ${peersText}`]),
      ...(isPort ? [] : [`applies to ${where}, not to ${port}`]),
    ];
    return reasons.join('; ');
  };
  return rules.map((rule, i) => `${namespace}/${name} ${directionNames[direction]}[${i}]: ${reason(rule)}`);
}

function peerText({ ipBlock, podSelector, namespaceSelector }: Peer, namespace: string): string {
  if (ipBlock) return `${ipBlock.cidr}${ipBlock.except?.length ? ` except ${ipBlock.except.join(', ')}` : ''}`;
  const [pods, namespaces] = [selectorText(podSelector), selectorText(namespaceSelector)];
  const selected = namespaces ? `namespaces with ${namespaces}` : 'any namespace';
  return `pods${pods && ` with ${pods}`} in ${namespaceSelector ? selected : `namespace ${namespace}`}`;
}

const portText = ({ port, endPort, protocol = 'TCP' }: Port): string =>
  port === undefined ? `any ${protocol} port` : `${port}${endPort ? `-${endPort}` : ''}/${protocol}`;
