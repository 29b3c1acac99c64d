/** Starts a trace for a share of the API's writes. Reads and watches change nothing, so they are not traced. */
import type { Random } from '../runtime/process/random.js';
import type { Tracer } from '../runtime/tracing/tracer.js';
import { parseTraceParent } from '../schemas/messages/traces.js';
import { type ApiRequest, type ApiResponse, headerOf, type RequestHandler } from './api-request.js';
import { splitTarget } from './query.js';

const WRITES = new Set(['POST', 'PUT', 'PATCH', 'DELETE']);
/** These writes repeat every few seconds and cause nothing. */
const ROUTINE =
  /^\/apis\/(coordination|authentication|authorization|events)\.k8s\.io\/|^\/api\/v1\/namespaces\/[^/]+\/events\b/;
const PATH_LENGTH_MAX = 1_024;

export interface ApiTracing {
  readonly tracer: Tracer;
  readonly random: Random;
  /** From 0 to 1. A request's `traceparent` header overrides it. */
  readonly sampleRatio: number;
}

export function traceApi(api: RequestHandler, tracing: ApiTracing): RequestHandler {
  return {
    handle: (request) => handle(api, request, tracing),
    upgrade: (request, socket, head) => api.upgrade(request, socket, head),
    isProxied: (target) => api.isProxied?.(target) ?? false,
    ...(api.forClient && { forClient: (address: string) => traceApi(api.forClient!(address), tracing) }),
  };
}

function handle(
  api: RequestHandler,
  request: ApiRequest,
  { tracer, random, sampleRatio }: ApiTracing,
): Promise<ApiResponse> {
  const { method, target } = request;
  const parent = parseTraceParent(headerOf(request, 'traceparent'));
  const isTraced = WRITES.has(method) && (parent?.isSampled ?? (!ROUTINE.test(target) && random.next() < sampleRatio));
  if (!isTraced) return tracer.within(undefined, () => api.handle(request));
  const path = splitTarget(target).path.slice(0, PATH_LENGTH_MAX);
  const attributes = {
    'http.request.method': method,
    'url.path': path,
    'user_agent.original': headerOf(request, 'user-agent')?.slice(0, PATH_LENGTH_MAX),
  };
  const span = tracer.start(parent, { name: `${method} ${resourceOf(path)}`.trim(), kind: 'server', attributes });
  return tracer.within(span, async () => {
    const response = await api.handle(request);
    const { status, headers } = response;
    // Otherwise anybody who can reach the port could fill the queue of spans.
    if (status === 401 || status === 403) return response;
    span.end({
      attributes: { 'http.response.status_code': status },
      error: status >= 500 ? `status ${status}` : undefined,
    });
    return { ...response, headers: { ...headers, 'trace-id': span.traceId } };
  });
}

/** Returns the plural name in an API path, or '' for other paths, so that span names stay few. */
const resourceOf = (path: string): string =>
  /^\/(?:api|apis\/[^/]+)\/[^/]+\/(?:namespaces\/[^/]+\/)?([a-z0-9-]+)(?:\/|$)/.exec(path)?.[1] ?? '';
