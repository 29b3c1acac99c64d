/** Traces a connection from a pod to a Service step by step, until it succeeds or fails. Pure. */
import type { EndpointSlice } from '../../schemas/kinds/networking/endpoint-slice.js';
import type { Service } from '../../schemas/meta/object.js';
import type { ServiceEndpoint } from '../services/choose-endpoints.js';
import type { Frontend } from '../services/frontends.js';
import { REFUSED, SILENT } from './failure-text.js';
import { explainMissingEndpoints } from './missing-endpoints.js';
import { type PolicySteps, policySteps } from './policy-steps.js';
import { endpointText, isSelected, type ServiceFacts, type TraceFacts } from './trace-facts.js';
import type { ServiceReference } from './service-reference.js';
import { explainFaults, isBlocked } from './trace-faults.js';

export interface Step {
  readonly about: 'name' | 'port' | 'pods' | 'rule' | 'egress' | 'ingress' | 'answer' | 'fault';
  readonly says: string;
  /** The result of each rule of the NetworkPolicies that apply. */
  readonly rules?: readonly string[];
  /** The fix. Set only if the connection fails at this step. */
  readonly remedy?: string;
  /** This step could not be verified. */
  readonly isOpen?: true;
}

export interface Trace {
  readonly steps: readonly Step[];
  readonly outcome: 'connects' | 'may connect' | 'name not found' | 'refused' | 'no answer' | 'leaves the cluster';
}

export const outcomeTexts: Readonly<Record<Trace['outcome'], string>> = {
  connects: 'The connection succeeds.',
  'may connect': 'The connection may succeed.',
  'name not found': 'The connection fails: name not found.',
  refused: 'The connection fails: refused.',
  'no answer': 'The connection fails: no response.',
  'leaves the cluster': 'The connection leaves the cluster.',
};

type Port = NonNullable<NonNullable<Service['spec']>['ports']>[number];

type SlicePort = { readonly port?: number | undefined; readonly protocol?: string | undefined };

interface Target {
  readonly ends: readonly ServiceEndpoint[];
  readonly protocol: string;
}

const NAMED_MAX = 3;

const [finish, prepend] = [
  (outcome: Trace['outcome'], ...steps: Step[]): Trace => ({ steps, outcome }),
  (steps: readonly Step[], { steps: more, outcome }: Trace): Trace => ({ steps: [...steps, ...more], outcome }),
];

export function traceConnection(facts: TraceFacts): Trace {
  const trace = traceName(facts);
  const { faults = [], client, service } = facts;
  const fault = explainFaults(faults);
  if (!fault) return trace;
  const backends = facts.pods.filter(({ metadata }) => isSelected(service, metadata.labels));
  const isCutOff =
    isBlocked(faults, client) || (backends.length > 0 && backends.every((pod) => isBlocked(faults, pod)));
  const step: Step = { about: 'fault', ...fault };
  const mayConnect = trace.outcome === 'connects' || trace.outcome === 'may connect';
  // The fault explains a probe without a response, and a probe that a frozen pod's kernel accepts proves nothing.
  const isExplained = ({ about, remedy }: Step) => about === 'answer' && (remedy ? remedy === SILENT.remedy : isCutOff);
  const steps = [...trace.steps.filter((one) => !isExplained(one)), step];
  return { steps, outcome: !mayConnect ? trace.outcome : isCutOff ? 'no answer' : 'may connect' };
}

/** What is known without a client. Returns undefined if the Service does not exist or has a ready endpoint. */
export function traceEndpoints(facts: ServiceFacts, target: ServiceReference): Trace | undefined {
  const missing = explainMissingEndpoints(facts, portOf(facts.service?.spec?.ports ?? [], target));
  return missing && finish(facts.service?.spec?.clusterIP === 'None' ? 'name not found' : 'refused', missing);
}

const portOf = (ports: readonly Port[], { port: wanted }: ServiceReference): Port | undefined =>
  wanted === undefined ? ports[0] : ports.find(({ name, port }) => String(port) === wanted || name === wanted);

function traceName(facts: TraceFacts): Trace {
  const { target, service } = facts;
  const name = `${target.name}.${target.namespace}`;
  if (!service) return finish('name not found', missingService(facts));
  const { type, externalName, clusterIPs = [] } = service.spec ?? {};
  if (type === 'ExternalName')
    return finish('leaves the cluster', { about: 'name', says: `${name} is an alias for ${externalName}` });
  const dns = explainDnsPolicy(facts);
  if (dns) return finish('name not found', dns);
  const isHeadless = clusterIPs[0] === 'None' || clusterIPs.length === 0;
  const step: Step = {
    about: 'name',
    says: `${name} resolves to ${isHeadless ? "its pods' addresses (headless)" : clusterIPs[0]}`,
  };
  return prepend([step], isHeadless ? traceHeadless(facts) : tracePort(facts, service));
}

function missingService({ target, otherNamespaces, client }: TraceFacts): Step {
  const remote = otherNamespaces[0];
  const remedy = remote
    ? `it exists in namespace ${remote}: use ${target.name}.${remote}`
    : `kubectl get services -n ${target.namespace} lists the existing Services`;
  const isOwn = target.namespace === client.metadata.namespace;
  const where = `namespace ${target.namespace}${isOwn ? " (the pod's namespace)" : ''}`;
  return { about: 'name', says: `Service ${target.name} not found in ${where}`, remedy };
}

/** Detects pods that use the node's resolver, which cannot resolve Services. */
function explainDnsPolicy({ client }: TraceFacts): Step | undefined {
  const { dnsPolicy, hostNetwork } = client.spec ?? {};
  if (dnsPolicy !== 'Default' && (dnsPolicy !== 'ClusterFirst' || !hostNetwork)) return undefined;
  const policy = hostNetwork ? 'ClusterFirstWithHostNet' : 'ClusterFirst';
  const says = "the pod uses its node's DNS resolver, which cannot resolve Services";
  return { about: 'name', says, remedy: `set dnsPolicy: ${policy} in the pod's spec` };
}

/** DNS returns the pods' addresses, so no Service rule is involved. */
function traceHeadless(facts: TraceFacts): Trace {
  const missing = explainMissingEndpoints(facts, undefined);
  if (missing) return finish('name not found', missing);
  const step: Step = {
    about: 'pods',
    says: "clients connect directly to a pod's port; Service ports are not translated",
  };
  const target = headlessTarget(facts);
  if (target)
    return prepend(
      [step],
      tracePolicies(facts, target, () => finish('may connect')),
    );
  const open: Step = {
    about: 'port',
    says: 'NetworkPolicies can only be checked for a specific port: use NAME:NUMBER',
    isOpen: true,
  };
  return finish('may connect', step, ...(facts.policies.policies.length > 0 ? [open] : []));
}

/** Returns the ready endpoints at the requested port number or name, or undefined if there are none. */
function headlessTarget(facts: TraceFacts): Target | undefined {
  const { target } = facts;
  const isNumber = /^\d+$/.test(target.port ?? '');
  return readyEndpoints(facts, ({ ports = [] }) =>
    isNumber
      ? (ports.find(({ port }) => String(port) === target.port) ?? { port: Number(target.port), protocol: 'TCP' })
      : ports.find(({ name }) => target.port === undefined || name === target.port),
  );
}

function readyEndpoints(
  { slices }: TraceFacts,
  slicePortOf: (slice: EndpointSlice) => SlicePort | undefined,
): Target | undefined {
  const ends = slices.flatMap((slice) => {
    const { port, protocol = 'TCP' } = slicePortOf(slice) ?? {};
    const ready = (slice.endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
    return port ? ready.flatMap(({ addresses: [address] }) => (address ? { address, port, protocol } : [])) : [];
  });
  return ends[0] && { ends, protocol: ends[0].protocol };
}

function tracePort(facts: TraceFacts, service: Service): Trace {
  const { target } = facts;
  const ports = service.spec?.ports ?? [];
  const port = portOf(ports, target);
  if (!port) {
    const known = ports.map(({ name, port: number }) => (name ? `${number} (${name})` : String(number))).join(', ');
    const says = `the Service has no port ${target.port}`;
    return finish('refused', { about: 'port', says, remedy: `its ports: ${known || 'none'}` });
  }
  const step: Step = { about: 'port', says: `${port.port}/${port.protocol} maps to targetPort ${port.targetPort}` };
  const missing = explainMissingEndpoints(facts, port);
  if (missing && service.metadata.name !== 'kubernetes') return finish('refused', step, missing);
  return prepend([step], traceRule(facts, service, port));
}

/** Without the node's rules, policies are still evaluated, against the endpoints that the node should have. */
function traceWithoutNode(facts: TraceFacts, { name }: Port, says: string): Trace {
  const step: Step = { about: 'rule', says, isOpen: true };
  const target = readyEndpoints(facts, ({ ports = [] }) => ports.find((port) => (port.name ?? '') === (name ?? '')));
  if (!target) return finish('may connect', step);
  const names = target.ends.slice(0, NAMED_MAX).map((endpoint) => endpointText(facts, endpoint));
  const more = target.ends.length > NAMED_MAX ? ` and ${target.ends.length - NAMED_MAX} more` : '';
  const ready: Step = { about: 'pods', says: `ready endpoints: ${names.join(', ')}${more}` };
  return prepend(
    [ready, step],
    tracePolicies(facts, target, () => finish('may connect')),
  );
}

function traceRule(facts: TraceFacts, service: Service, servicePort: Port): Trace {
  const { port, protocol } = servicePort;
  const { node, nodeGap, client } = facts;
  const where = `node ${client.spec?.nodeName}`;
  if (nodeGap === 'simulated')
    return traceWithoutNode(facts, servicePort, `${where} is simulated: it has no rules and carries no traffic`);
  if (nodeGap === 'external')
    return traceWithoutNode(facts, servicePort, `${where} leaves Services to another proxy, whose rules are unknown`);
  if (nodeGap === 'forbidden')
    return traceWithoutNode(facts, servicePort, `checking the rules of ${where} requires get on nodes/network`);
  if (!node) {
    const remedy =
      "the node's NetworkUnavailable condition and its startup output show why (see docs/troubleshooting.md)";
    return finish('no answer', { about: 'rule', says: `${where} does not route Service addresses`, remedy });
  }
  const address = service.spec?.clusterIP;
  const matches = ({ front }: { front: Frontend }) =>
    front.address === address && front.port === port && front.protocol === protocol;
  const frontend = node.fronts.find(matches)?.front;
  if (!frontend || node.problem) {
    const says = `${where} has ${frontend ? 'an outdated' : 'no'} rule for ${address}:${port}${node.problem ? `: ${node.problem}` : ''}`;
    return finish('no answer', {
      about: 'rule',
      says,
      remedy: 'the node retries within 30 seconds; see its log for details',
    });
  }
  if (frontend.ends.length === 0) return finish(...explainNoEndpoints(frontend, where));
  const endpointTexts = frontend.ends.map((end) => endpointText(facts, end));
  const says = `${where} routes ${address}:${port} to ${endpointTexts.length === 1 ? '' : 'one of '}${endpointTexts.join(', ')}`;
  return prepend(
    [{ about: 'rule', says }],
    tracePolicies(facts, frontend, (evaluated) => traceAnswers(facts, frontend, evaluated)),
  );
}

function explainNoEndpoints({ whenEmpty }: Frontend, where: string): [Trace['outcome'], Step] {
  if (whenEmpty === 'refuse')
    return [
      'refused',
      { about: 'rule', says: `${where} has not seen a ready endpoint yet`, remedy: 'try again in a moment' },
    ];
  const remedy = 'set internalTrafficPolicy: Cluster, or run a pod on every node with a DaemonSet';
  return [
    'no answer',
    { about: 'rule', says: `the Service routes only to pods on the client's node, and ${where} has none`, remedy },
  ];
}

/**
 * Traffic that a policy drops gets no response, regardless of the pod's state. `next` receives the remaining endpoints.
 */
function tracePolicies(facts: TraceFacts, { ends, protocol }: Target, next: (evaluated: PolicySteps) => Trace): Trace {
  const evaluated = policySteps(facts, ends, protocol);
  if (evaluated.open.length === 0) return finish('no answer', ...evaluated.steps);
  const trace = prepend(evaluated.steps, next(evaluated));
  const isUncertain = evaluated.open.length < ends.length || evaluated.steps.some(({ isOpen }) => isOpen);
  return isUncertain && trace.outcome === 'connects' ? { ...trace, outcome: 'may connect' } : trace;
}

function traceAnswers(facts: TraceFacts, { protocol }: Frontend, { open, closedToNode }: PolicySteps): Trace {
  const isAmong = (endpoints: readonly ServiceEndpoint[], endpoint: ServiceEndpoint) =>
    endpoints.some(({ address, port }) => address === endpoint.address && port === endpoint.port);
  const tried = (facts.node?.tried ?? []).filter((probed) => isAmong(open, probed));
  const own = tried.filter((probed) => probed.outcome !== 'is silent' || !isAmong(closedToNode, probed));
  const failed = own.filter(({ outcome }) => outcome !== 'answers');
  if (tried.length === 0) return finish('may connect', { about: 'answer', says: `${protocol} ports cannot be probed` });
  if (failed.length === 0 && own.length < tried.length) {
    const says = "pods on other nodes do not respond to this node's probe, which their policies may block";
    return finish('may connect', { about: 'answer', says, isOpen: true });
  }
  if (failed.length === 0)
    return finish('connects', { about: 'answer', says: "every pod responds to the node's probe" });
  const isRefused = failed.every(({ outcome }) => outcome === 'refuses');
  const names = failed.map((end) => endpointText(facts, end)).join(', ');
  const { says, remedy } = isRefused ? REFUSED : SILENT;
  const outcome = failed.length < tried.length ? 'may connect' : isRefused ? 'refused' : 'no answer';
  return finish(outcome, { about: 'answer', says: `${names}: ${says}`, remedy });
}
