/** Assembles a process's tracer and its exporter. */
import { traceApi } from '../../gateway/traced-api.js';
import { OTLP_CONTENT_TYPE, signalUrl } from '../../runtime/otlp/otlp.js';
import { sleep } from '../../runtime/process/clock.js';
import { ConnectionPool } from '../../runtime/services/connection-pool.js';
import { callUrl } from '../../runtime/services/https-call.js';
import { type PostSpans, SpanExporter } from '../../runtime/tracing/span-exporter.js';
import { traceController } from '../../runtime/tracing/traced-controller.js';
import { Tracer } from '../../runtime/tracing/tracer.js';
import { TracingBus } from '../../runtime/tracing/tracing-bus.js';
import { release } from '../../schemas/release.js';
import type { ProcessContext } from './process-ports.js';
import type { TracedProcess, Tracing } from './tracing.js';

const EXPORT_MS = 10_000;
/** A dead receiver must not delay a shutdown. */
const LAST_EXPORT_MS = 1_000;

function createPoster(url: string): PostSpans {
  const call = { url, pool: new ConnectionPool(), tls: {}, timeoutMs: EXPORT_MS };
  const headers = { 'content-type': OTLP_CONTENT_TYPE };
  return async (body) => (await callUrl({ ...call, method: 'POST', headers, body, responseBytesMax: 65_536 })).status;
}

export function startTracing(
  endpoint: string,
  sampleRatio: number,
  { service, name }: TracedProcess,
  context: ProcessContext,
): Tracing {
  const exporter = new SpanExporter(createPoster(signalUrl(endpoint, 'traces')), context);
  context.cleanups.push(async () => {
    await Promise.race([exporter.flush(), sleep(context.clock, LAST_EXPORT_MS)]);
  });
  const resource = { 'service.name': service, 'service.instance.id': name, 'service.version': release.version };
  const tracer = new Tracer(context, (span) => exporter.add(resource, span));
  return {
    traceBus: (bus) => new TracingBus(bus, tracer),
    traceApi: (api) => traceApi(api, { tracer, random: context.random, sampleRatio }),
    traceController: (controller) => traceController(controller, tracer),
    recordNodeSpans(node, spans) {
      const ofNode = { 'service.name': 'troupe-node', 'service.instance.id': node, 'k8s.node.name': node };
      for (const span of spans) exporter.add(ofNode, span);
    },
  };
}
