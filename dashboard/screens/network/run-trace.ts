/** Runs the traces of `troupe network trace` and `troupe ingress-proxy trace` in the browser. */
import type { Serving } from '../../../health/assessment.js';
import type { IngressProxyStatus } from '../../../networking/proxy/ingress-proxy-status.js';
import { ingressProxyOf } from '../../../networking/proxy/node-condition.js';
import { type ApiReader, ignoreCodes, NOT_FOUND } from '../../../networking/trace/api-reader.js';
import { readServiceFacts, readTraceFacts } from '../../../networking/trace/read-trace-facts.js';
import { runUrlTrace } from '../../../networking/trace/run-url-trace.js';
import { parseServiceReference, type ServiceReference } from '../../../networking/trace/service-reference.js';
import {
  outcomeTexts,
  type Step,
  traceConnection,
  traceEndpoints,
} from '../../../networking/trace/trace-connection.js';
import { type Node, type Pod, splitKey } from '../../../schemas/meta/object.js';
import { ApiError } from '../../api/api-error.js';
import { request, withQuery } from '../../api/request.js';
import { resourcePath, resources } from '../../data/resource.js';
import type { Tone } from '../../ui/status.js';
import { shellWord } from '../../../schemas/text/shell-word.js';

export type TraceStep = Omit<Step, 'about'> & { readonly about: string };

export interface TraceResult {
  readonly steps: readonly TraceStep[];
  readonly outcome: string;
  readonly tone: Tone;
  readonly command: string;
}

/** All nodes that run the ingress proxy serve the same routes, so a few candidates are enough. */
const NODES_MAX = 100;

const reader: ApiReader = {
  get: (path, query = {}) => request(withQuery(path, query)),
  codeOf: (error) => (error instanceof ApiError ? error.code : undefined),
};

const URL_TONES: Readonly<Record<Serving, Tone>> = {
  all: 'ok',
  some: 'warning',
  none: 'error',
  off: 'neutral',
  unknown: 'neutral',
};

const fails = (steps: readonly TraceStep[]): boolean => steps.some(({ remedy }) => remedy);

/** `from` is `NAMESPACE/POD`. Without it, a running pod of the Service's namespace is used. Throws one line. */
export async function traceFromPod(from: string, to: string): Promise<TraceResult> {
  const { namespace, name } = splitKey(from);
  const target = parseServiceReference(to, namespace ?? 'default');
  const pod = name
    ? await reader.get<Pod>(resourcePath(resources.pods, namespace ?? target.namespace, name))
    : await findClient(target.namespace);
  if (!pod) return traceWithoutClient(target);
  if (!pod.spec.nodeName) throw new Error(`Pod ${pod.metadata.name} has no node yet. The map shows why.`);
  const { steps, outcome } = traceConnection(await readTraceFacts(reader, pod, target, Date.now()));
  const service = `${target.name}.${target.namespace}${target.port ? `:${target.port}` : ''}`;
  const source = {
    about: 'client',
    says: `pod ${pod.metadata.namespace}/${pod.metadata.name} on node ${pod.spec.nodeName}`,
  };
  return {
    steps: [source, ...steps],
    outcome: outcomeTexts[outcome],
    tone: outcome === 'connects' ? 'ok' : !fails(steps) ? 'neutral' : outcome === 'may connect' ? 'warning' : 'error',
    command: `troupe network trace ${pod.metadata.name} ${service} -n ${pod.metadata.namespace}`,
  };
}

async function findClient(namespace: string): Promise<Pod | undefined> {
  const query = { fieldSelector: 'status.phase=Running', limit: '1' };
  const [pod] = (await reader.get<{ items: readonly Pod[] }>(resourcePath(resources.pods, namespace), query)).items;
  return pod;
}

/** A Service without endpoints fails for every client. */
async function traceWithoutClient(target: ServiceReference): Promise<TraceResult> {
  const { namespace, name } = target;
  const trace = traceEndpoints(await readServiceFacts(reader, target, Date.now()), target);
  if (!trace) throw new Error(`No pod runs in the namespace ${namespace}. Enter the pod to trace from.`);
  const command = `kubectl describe service ${name} -n ${namespace}`;
  return { steps: trace.steps, outcome: outcomeTexts[trace.outcome], tone: 'error', command };
}

/** Sends nothing to the URL: a node matches it against its routes, and connects to the pods. Throws one line. */
export async function traceFromOutside(text: string): Promise<TraceResult> {
  const absolute = /^https?:\/\//.test(text) ? text : `http://${text}`;
  if (!URL.canParse(absolute)) throw new Error(`${text} is not a valid URL, such as http://web.example/api.`);
  const url = new URL(absolute);
  const trace = await runUrlTrace(reader, await readProxyStatus(), { url, method: 'GET', nowMs: Date.now() });
  if (!trace)
    throw new Error(
      'No node runs the ingress proxy: the nodes are simulated, there is no Ingress or Gateway, or --edge is off.',
    );
  const { steps, outcome, serving } = trace;
  return {
    steps,
    outcome,
    tone: URL_TONES[serving],
    command: `troupe ingress-proxy trace ${shellWord(url.href)}`,
  };
}

async function readProxyStatus(): Promise<IngressProxyStatus | undefined> {
  const { items } = await reader.get<{ items: readonly Node[] }>('/api/v1/nodes', { limit: String(NODES_MAX) });
  const isReady = ({ status }: Node) =>
    status?.conditions?.some((each) => each.type === 'Ready' && each.status === 'True');
  for (const { metadata } of items.filter((node) => isReady(node) && ingressProxyOf(node))) {
    const path = resourcePath(resources.nodes, undefined, metadata.name, 'edge');
    const status = await ignoreCodes(reader, [NOT_FOUND], reader.get<IngressProxyStatus>(path));
    if (status) return status;
  }
  return undefined;
}
