/**
 * `troupe network`: shows how a node routes Service addresses, and traces connections. It queries nodes through the
 * API.
 */
import type { Pod } from '../../../schemas/meta/object.js';
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import { parseServiceReference } from '../../../networking/trace/service-reference.js';
import { formatNetworkStatus, traceLines } from '../../output/network-view.js';
import { traceConnection } from '../../../networking/trace/trace-connection.js';
import type { NetworkStatus } from '../../../networking/services/network-status.js';
import { ignoreCodes, NOT_FOUND } from '../../../networking/trace/api-reader.js';
import { isSimulatedNode, readTraceFacts } from '../../../networking/trace/read-trace-facts.js';
import { readerOf } from '../../../client/trace-reader.js';
import { printAnswer } from '../../output/print-answer.js';

export interface NetworkOptions extends ConnectOptions {
  readonly namespace?: string;
  readonly node?: string;
  readonly output?: 'json';
}

/** Throws a one-line Error that includes the fix. */
export async function showNetwork(options: NetworkOptions): Promise<void> {
  await printAnswer(options, async (client) => {
    const node = options.node ?? (await onlyNode(client));
    const reader = readerOf(client);
    const path = `/api/v1/nodes/${encodeURIComponent(node)}/network`;
    const response = reader.get<NetworkStatus>(path, { namespace: options.namespace });
    const status = await ignoreCodes(reader, [NOT_FOUND], response);
    if (!status && (await isSimulatedNode(reader, node)))
      throw new Error(`node ${node} is simulated: it has no rules and carries no traffic`);
    if (!status)
      throw new Error(
        `node ${node} does not route Service addresses; its conditions show why (see docs/troubleshooting.md)`,
      );
    return { status, lines: formatNetworkStatus(status) };
  });
}

/** Sets the exit code to 1 if the connection would fail. */
export async function traceNetwork(podName: string, service: string, options: NetworkOptions): Promise<void> {
  await printAnswer(options, async (client) => {
    const namespace = options.namespace ?? client.namespace;
    const reference = parseServiceReference(service, namespace);
    const name = podName.replace(/^pods?\//, '');
    const reader = readerOf(client);
    const pod = await ignoreCodes(
      reader,
      [NOT_FOUND],
      client.get<Pod>(`/api/v1/namespaces/${encodeURIComponent(namespace)}/pods/${encodeURIComponent(name)}`),
    );
    if (!pod) throw new Error(`pod ${name} not found in namespace ${namespace}; use -n to select another namespace`);
    if (!pod.spec?.nodeName) throw new Error(`pod ${name} is not scheduled yet; troupe explain-placement shows why`);
    const trace = traceConnection(await readTraceFacts(reader, pod, reference, Date.now()));
    if (/not found|refused|no answer/.test(trace.outcome)) process.exitCode = 1;
    return { status: trace, lines: traceLines(trace) };
  });
}

async function onlyNode(client: ClusterClient): Promise<string> {
  const items = await client.list('/api/v1/nodes');
  const names = items.map(({ metadata }) => metadata.name);
  if (names.length === 1) return names[0]!;
  if (names.length === 0) throw new Error('the cluster has no nodes');
  throw new Error(
    `the cluster has several nodes; select one with --node: ${names.slice(0, 5).join(', ')}${names.length > 5 ? ' …' : ''}`,
  );
}
