/** Loads tracing if it is turned on. Components are wrapped from outside, so they do no work for it while it is off. */
import type { Bus } from '../../bus/bus.js';
import type { RequestHandler } from '../../gateway/api-request.js';
import type { Controller } from '../../runtime/reconcile/controller.js';
import type { SpanRecord } from '../../schemas/messages/traces.js';
import type { TracingFlags } from '../flags/tracing-flags.js';
import type { ProcessContext } from './process-ports.js';

export interface Tracing {
  readonly traceBus: (bus: Bus) => Bus;
  readonly traceApi: (api: RequestHandler) => RequestHandler;
  readonly traceController: (controller: Controller) => Controller;
  /** Exports an agent's spans under the name of its authenticated node. */
  readonly recordNodeSpans: (node: string, spans: readonly SpanRecord[]) => void;
}

export interface TracedProcess {
  readonly service: 'troupe' | 'troupe-host' | 'troupe-gateway';
  readonly name: string;
}

/** Throws if the flags contradict each other. */
export async function loadTracing(
  { tracingEndpoint, tracingSampleRatio }: TracingFlags,
  traced: TracedProcess,
  context: ProcessContext,
): Promise<Tracing | undefined> {
  if (tracingEndpoint !== undefined)
    return (await import('./start-tracing.js')).startTracing(tracingEndpoint, tracingSampleRatio ?? 1, traced, context);
  if (tracingSampleRatio !== undefined) throw new Error('--tracing-sample-ratio requires --tracing-endpoint');
  return undefined;
}
