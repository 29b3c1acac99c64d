/**
 * Connects from one test pod to another, to a Service, to DNS and to the API. No NetworkPolicy selects the test pods.
 * The Service's only endpoint is the second test pod, and its address is the first of the Service CIDR, which is never
 * allocated.
 */
import type { DataPathCheck, DataPathTarget } from '../../../networking/services/data-path.js';
import type { Frontend } from '../../../networking/services/frontends.js';
import { type Clock, sleep } from '../../../runtime/process/clock.js';
import { apiServiceOf } from '../../../schemas/addresses/service-ranges.js';
import { ipText, parseIpRange } from '../../../schemas/go/ip-address.js';
import { explainFailure } from './explain-failure.js';
import { PacketTrace } from './packet-trace.js';
import { type Connection, PROBE_PORT, ProbePod } from './probe-pod.js';
import type { TestedNetwork, TestedNode } from './tested-network.js';

const DNS_PORT = 53;
const CONFIRM_PAUSE_MS = 300;
/** After this long, a failure is reported without a trace. */
const TRACE_START_MS = 3_000;

interface Attempt extends Connection {
  readonly target: DataPathTarget;
  /** Why a failure would say nothing about this node's data path. */
  readonly excuse?: () => string | undefined;
}

/** Rejects with one line if the test cannot run. */
export async function probeDataPath(network: TestedNetwork, node: TestedNode, clock: Clock): Promise<DataPathCheck[]> {
  const pods: ProbePod[] = [];
  try {
    for (let i = 0; i < 2; i++) pods.push(await ProbePod.start(network.links));
    const [client, server] = pods as [ProbePod, ProbePod];
    const service = testFrontend(network.services, server.link.address);
    await network.rules.setTestFrontend(service);
    const attempts = attemptsOf(service, network, node);
    const { errors, trace } = await confirmFailures(client, await connectAll(client, attempts), clock);
    const checks = attempts.map(async (attempt): Promise<DataPathCheck> => {
      const { target, address, port, datagram } = attempt;
      const [check, detail] = [{ target, address: `${address}:${port}` }, errors.get(attempt)];
      if (detail === undefined) return { ...check, outcome: 'passed' };
      const excuse = attempt.excuse?.();
      if (excuse !== undefined) return { ...check, outcome: 'skipped', detail: excuse };
      const to = { address, port, protocol: datagram ? 'UDP' : 'TCP' } as const;
      const frontend = target === 'service' ? service : network.rules.frontendAt(to);
      const dropped = trace?.find([to, ...(frontend?.ends ?? [])]);
      const obstacle = await explainFailure({ target, client: client.link, frontend, dropped }, network, node);
      return { ...check, outcome: 'failed', detail, ...obstacle };
    });
    return [...(await Promise.all(checks)), ...(node.dns ? [] : [DNS_DISABLED])];
  } finally {
    // A failed change is followed by a reload of all rules, which no longer include the frontend.
    await network.rules.setTestFrontend().catch(() => {});
    await Promise.all(pods.map((pod) => pod.stop()));
  }
}

const DNS_DISABLED: DataPathCheck = { target: 'dns', address: '', outcome: 'skipped', detail: 'it is disabled' };

const testFrontend = (services: string, endpoint: string): Frontend => ({
  kind: 'clusterIP',
  address: ipText({ family: 'IPv4', value: parseIpRange(services)!.base }),
  protocol: 'TCP',
  port: PROBE_PORT,
  ends: [{ address: endpoint, port: PROBE_PORT }],
  whenEmpty: 'refuse',
});

function attemptsOf(service: Frontend, network: TestedNetwork, node: TestedNode): readonly Attempt[] {
  const { host, port } = apiServiceOf(network.services);
  const excuse = () => (node.isOnline() ? undefined : 'the node is offline');
  return [
    { target: 'pod', ...service.ends[0]! },
    { target: 'service', address: service.address, port: service.port },
    ...(node.dns ? [dnsAttempt(node.dns, network)] : []),
    { target: 'api', address: host, port, excuse },
  ];
}

function dnsAttempt({ address, query, isExternal }: NonNullable<TestedNode['dns']>, { rules }: TestedNetwork): Attempt {
  const ends = rules.frontendAt({ address, protocol: 'UDP', port: DNS_PORT })?.ends ?? [];
  const isServedByPods = isExternal || ends.some((end) => end.address !== address);
  const excuse = () => (isServedByPods ? 'pods serve it, which may be down or isolated by a NetworkPolicy' : undefined);
  return { target: 'dns', address, port: DNS_PORT, datagram: query, excuse };
}

/** Returns the error of each attempt that failed. */
async function connectAll(client: ProbePod, attempts: readonly Attempt[]): Promise<Map<Attempt, string>> {
  const errors = await client.connect(attempts);
  return new Map(attempts.flatMap((attempt, i) => (errors[i] === undefined ? [] : [[attempt, errors[i]] as const])));
}

/** Repeats failed attempts while their packets are traced. A failure counts only if it happens again. */
async function confirmFailures(client: ProbePod, first: ReadonlyMap<Attempt, string>, clock: Clock) {
  if ([...first.keys()].every(({ excuse }) => excuse?.() !== undefined)) return { errors: first };
  const [trace, endMs] = [new PacketTrace(client.link), clock.monotonic() + TRACE_START_MS];
  try {
    // nft gives no sign when it has begun to trace, and a rejected connection is over at once.
    for (let errors = first, isTracing = false; ; isTracing = trace.hasPackets) {
      await sleep(clock, CONFIRM_PAUSE_MS);
      errors = await connectAll(client, [...errors.keys()]);
      if (errors.size === 0 || isTracing || clock.monotonic() > endMs) return { errors, trace };
    }
  } finally {
    await trace.stop();
  }
}
