/**
 * `troupe ingress-proxy`: shows the ingress proxy's routes and request log, and traces URLs. It queries nodes through
 * the API.
 */
import { text } from 'node:stream/consumers';
import type { IngressProxyStatus } from '../../../networking/proxy/ingress-proxy-status.js';
import { ClusterClient, type ConnectOptions } from '../../../client/cluster-client.js';
import { stepLines } from '../../output/network-view.js';
import { ignoreCodes, NOT_FOUND } from '../../../networking/trace/api-reader.js';
import { readerOf } from '../../../client/trace-reader.js';
import { printAnswer } from '../../output/print-answer.js';
import { formatProxyStatus } from './status-view.js';
import { runUrlTrace } from '../../../networking/trace/run-url-trace.js';

export interface IngressProxyOptions extends ConnectOptions {
  readonly node?: string;
  readonly output?: 'json';
}

const NOT_RUNNING =
  'the ingress proxy is not running: there is no Ingress or Gateway, or --edge is off (see docs/guides/ingress.md)';

/** Throws a one-line Error that includes the fix. */
export async function showIngressProxy(options: IngressProxyOptions): Promise<void> {
  await printAnswer(options, async (client) => {
    const status = (await fetchProxyStatus(client, options.node)) ?? failAsNotRunning();
    return { status, lines: formatProxyStatus(status, Date.now()) };
  });
}

/** Prints the proxy's access log. */
export async function showIngressLog(options: IngressProxyOptions & { readonly tail: string }): Promise<void> {
  if (!/^\d{1,6}$/.test(options.tail)) throw new Error(`--tail must be a number of lines, not ${options.tail}`);
  await printAnswer(options, async (client) => {
    const lines = await queryNodes(client, options.node, async (path) =>
      text(await client.open('GET', `${path}/proxy/edge/requests`, { query: { tailLines: options.tail } })),
    );
    const requests = (lines ?? failAsNotRunning()).split('\n').slice(0, -1);
    return { status: requests, lines: requests.length > 0 ? requests : ['No requests yet.'] };
  });
}

/** Sets the exit code to 1 if the request may fail. */
export async function traceIngressUrl(
  urlText: string,
  options: IngressProxyOptions & { readonly request: string },
): Promise<void> {
  const url = URL.parse(/^https?:\/\//.test(urlText) ? urlText : `http://${urlText}`);
  if (!url) throw new Error(`${urlText} is not a valid URL, such as http://web.example/api`);
  await printAnswer(options, async (client) => {
    const question = { url, method: options.request.toUpperCase(), nowMs: Date.now() };
    const status = await fetchProxyStatus(client, options.node);
    const trace = (await runUrlTrace(readerOf(client), status, question)) ?? failAsNotRunning();
    if (trace.serving === 'none' || trace.serving === 'some') process.exitCode = 1;
    return { status: trace, lines: [...trace.steps.flatMap(stepLines), trace.outcome] };
  });
}

const fetchProxyStatus = (client: ClusterClient, node: string | undefined): Promise<IngressProxyStatus | undefined> =>
  queryNodes(client, node, (path) => readerOf(client).get<IngressProxyStatus>(`${path}/edge`));

/** Queries `node`, or else the first node that runs the proxy: all nodes serve the same routes. Undefined if none does. */
async function queryNodes<Reported>(
  client: ClusterClient,
  node: string | undefined,
  ask: (nodePath: string) => Promise<Reported>,
): Promise<Reported | undefined> {
  const items = await client.list('/api/v1/nodes');
  const names = items.map(({ metadata }) => metadata.name);
  if (node !== undefined && !names.includes(node)) throw new Error(`node ${node} not found`);
  for (const name of node === undefined ? names : [node]) {
    const status = await ignoreCodes(readerOf(client), [NOT_FOUND], ask(`/api/v1/nodes/${encodeURIComponent(name)}`));
    if (status !== undefined) return status;
  }
  return undefined;
}

function failAsNotRunning(): never {
  throw new Error(NOT_RUNNING);
}
