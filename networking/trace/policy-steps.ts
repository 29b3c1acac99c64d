/** The NetworkPolicy steps of a trace: egress from the client to each endpoint, and ingress at each endpoint. Pure. */
import { gatewayOf } from '../services/pod-gateway.js';
import { parseIpRange } from '../../schemas/go/ip-address.js';
import type { Pod } from '../../schemas/meta/object.js';
import type { ServiceEndpoint } from '../services/choose-endpoints.js';
import { policyPod } from '../policies/pod-sets.js';
import { type Connection, isAllowed, evaluatePolicies, type Direction } from './policy-verdict.js';
import { ruleLines, directionNames } from './policy-text.js';
import type { Step } from './trace-connection.js';
import { endpointText, podWith, type TraceFacts } from './trace-facts.js';

export interface PolicySteps {
  readonly steps: readonly Step[];
  /** The endpoints that policies allow the client to reach. */
  readonly open: readonly ServiceEndpoint[];
  /** The endpoints whose policies may block the client's node, so that a failed probe from that node proves nothing. */
  readonly closedToNode: readonly ServiceEndpoint[];
}

/** The result for one endpoint. Endpoints with the same result share a step. */
type Finding = Omit<Step, 'about' | 'says'> & {
  readonly way: Direction;
  readonly says: string;
  readonly endpoint: ServiceEndpoint;
};

const NAMED_MAX = 3;
const DIRECTIONS: readonly Direction[] = ['out', 'in'];

export function policySteps(facts: TraceFacts, endpoints: readonly ServiceEndpoint[], protocol: string): PolicySteps {
  const findings = DIRECTIONS.flatMap((direction) =>
    endpoints.flatMap((end) => findingOf(facts, direction, end, protocol) ?? []),
  );
  const groups = Map.groupBy(findings, ({ endpoint: _end, ...finding }) => JSON.stringify(finding));
  const steps = [...groups.values()].map((group): Step => {
    const { way, says, endpoint: _end, ...rest } = group[0]!;
    const names = group.slice(0, NAMED_MAX).map(({ endpoint }) => endpointText(facts, endpoint));
    const more = group.length > NAMED_MAX ? ` and ${group.length - NAMED_MAX} more` : '';
    return { about: directionNames[way], says: `to ${names.join(', ')}${more}: ${says}`, ...rest };
  });
  const isElsewhere = ({ address }: ServiceEndpoint) =>
    podWith(facts, address)?.spec?.nodeName !== facts.client.spec?.nodeName;
  return {
    steps,
    open: endpoints.filter((end) => !findings.some((finding) => finding.endpoint === end && finding.remedy)),
    closedToNode: findings
      .filter(({ way, endpoint }) => way === 'in' && isElsewhere(endpoint))
      .map(({ endpoint }) => endpoint),
  };
}

/** Returns undefined if no policy applies in that direction. */
function findingOf(
  facts: TraceFacts,
  way: Direction,
  endpoint: ServiceEndpoint,
  protocol: string,
): Finding | undefined {
  const { client, policies } = facts;
  const server = podWith(facts, endpoint.address);
  const connection: Connection = {
    from: { address: addressFor(client, endpoint), pod: policyPod(client) },
    to: { address: endpoint.address, pod: server && policyPod(server) },
    protocol,
    port: endpoint.port,
  };
  const evaluated = evaluatePolicies(policies, way, connection);
  if (evaluated.length === 0) return undefined;
  const always = findExemption(facts, connection, server);
  if (always) return { way, endpoint, says: always };
  const port = `${endpoint.port}/${protocol}`;
  const other = way === 'in' ? client.metadata.name : 'the endpoint';
  const rules = evaluated.flatMap((policy) => ruleLines(policy, way, other, port));
  if (isAllowed(evaluated)) return { way, endpoint, says: 'allowed by a rule', rules };
  const node = (way === 'in' ? server : client)?.spec?.nodeName ?? '';
  if (policies.ignoredAt.includes(node))
    return { way, endpoint, says: `not allowed by any rule, but node ${node} does not enforce NetworkPolicies`, rules };
  if (policies.delegatedAt?.includes(node)) {
    const says = `not allowed by any rule, but blocked only if the CNI plug-in of node ${node} enforces NetworkPolicies`;
    return { way, endpoint, says, rules, isOpen: true };
  }
  const peerText = way === 'in' ? `from ${client.metadata.name}` : "to the pods (not to the Service's address)";
  const remedy = `one of these policies, or a new one, needs an ${directionNames[way]} rule ${peerText} for port ${port}`;
  return { way, endpoint, says: 'not allowed by any rule', rules, remedy };
}

/** A dual-stack pod connects from its address in the endpoint's IP family. */
const addressFor = ({ status }: Pod, { address }: ServiceEndpoint): string =>
  status?.podIPs?.find(({ ip }) => ip?.includes(':') === address.includes(':'))?.ip ?? status?.podIP ?? '';

function findExemption(facts: TraceFacts, { from, to }: Connection, server: Pod | undefined): string | undefined {
  const { client, node, service } = facts;
  if (from.address === to.address) return 'a pod can always reach itself';
  const pods = node && parseIpRange(node.pods);
  // The node itself serves the DNS Service's address, and serves the API at the pod network's gateway address.
  const own = [...(node?.addresses ?? []), client.status?.hostIP, pods && gatewayOf(pods), service?.spec?.clusterIP];
  const isFromMachine = client.spec?.hostNetwork && server?.spec?.nodeName === client.spec.nodeName;
  return isFromMachine || own.includes(to.address)
    ? 'traffic between a pod and its own node is always allowed'
    : undefined;
}
