/** Runs the handler of a probe or hook once. Messages match the kubelet's. */
import type { Container } from '../../schemas/meta/object.js';
import { type ContainerRuntime, RuntimeError } from '../containers/container-runtime.js';
import { expand } from '../../schemas/kinds/pod/expansion.js';
import { goDuration } from '../../schemas/go/format-duration.js';
import type { AgentFaults } from '../node/agent-features.js';
import type { ExecSlots } from './exec-slots.js';
import { type HttpGet, httpRequest, portOf } from './http-request.js';
import type { HttpProbeRequest, ProbeTransport } from './probe-transport.js';
import { agentLimits } from '../agent-limits.js';
import { SizeBudget } from '../size-budget.js';

export type Probe = NonNullable<Container['readinessProbe']> & {
  /** The period until the first success, if it is shorter. Set by the container's options. */
  readonly startIntervalSeconds?: number;
};

export interface ProbeTarget {
  readonly container: Container;
  readonly containerId: string;
  readonly namespace: string;
  readonly podIP: string;
}

export interface ProbeMeans {
  readonly runtime: ContainerRuntime;
  readonly transport: ProbeTransport;
  readonly slots: ExecSlots;
  readonly faults?: AgentFaults | undefined;
}

/**
 * `errored` means that the probe could not be run. It is reported differently and does not count toward the thresholds.
 */
export type ProbeResult =
  /** `warning` marks a success that may be unintended. */
  | { readonly kind: 'success'; readonly warning?: string }
  | { readonly kind: 'failure'; readonly message: string }
  | { readonly kind: 'errored'; readonly message: string };

const success: ProbeResult = { kind: 'success' };
const OUTPUT_CHARACTERS_MAX = 10_240;

/** The total number of attempts for an errored probe, which is retried immediately. */
const TRIES_MAX = 3;

/** Never rejects. */
export async function runProbe(probe: Probe, target: ProbeTarget, deps: ProbeMeans): Promise<ProbeResult> {
  let result = await tryOnce(probe, target, deps);
  for (let tries = 1; result.kind === 'errored' && tries < TRIES_MAX; tries++)
    result = await tryOnce(probe, target, deps);
  return result;
}

async function tryOnce(probe: Probe, target: ProbeTarget, deps: ProbeMeans): Promise<ProbeResult> {
  const timeoutMs = (probe.timeoutSeconds || 1) * 1_000;
  try {
    // The runtime would report an error, which does not count, or hang and hold a slot that other pods need.
    if (probe.exec && deps.faults?.active()?.isFrozen(target.containerId))
      return { kind: 'failure', message: 'the pod is frozen' };
    if (probe.exec)
      return await deps.slots.run(target.namespace, target.podIP, () =>
        execProbe(expandedCommand(probe.exec?.command ?? [], target.container), target, deps, timeoutMs),
      );
    if (probe.httpGet) return await httpProbe(probe.httpGet, target, deps, timeoutMs);
    const host = probe.tcpSocket?.host || target.podIP;
    if (probe.tcpSocket) {
      const port = portOf(probe.tcpSocket.port, target.container);
      return await attempt(() => deps.transport.tcp(host, port, timeoutMs));
    }
    if (probe.grpc) return await grpcProbe(probe.grpc, target, deps, timeoutMs);
    return { kind: 'errored', message: `missing probe handler for ${target.container.name}` };
  } catch (error) {
    return { kind: 'errored', message: (error as Error).message };
  }
}

async function attempt(work: () => Promise<void>): Promise<ProbeResult> {
  try {
    await work();
    return success;
  } catch (error) {
    return { kind: 'failure', message: (error as Error).message };
  }
}

/**
 * Expands `$(NAME)` with the literal env values in the container's spec. As in the kubelet, `valueFrom` variables
 * expand to an empty string.
 */
export function expandedCommand(command: readonly string[], { env }: Pick<Container, 'env'>): string[] {
  const budget = new SizeBudget(agentLimits.shortExpandedBytesMax, "the probe's command");
  let values: ReadonlyMap<string, string> | undefined;
  const lookUp = (wanted: string) => {
    values ??= new Map(env?.map(({ name, value = '' }) => [name, value]));
    return budget.count(values.get(wanted));
  };
  return command.map((text) => expand(text, lookUp));
}

async function execProbe(
  command: readonly string[],
  target: ProbeTarget,
  deps: ProbeMeans,
  timeoutMs: number,
): Promise<ProbeResult> {
  try {
    const { exitCode, output } = await deps.runtime.execSync(target.containerId, command, timeoutMs);
    return exitCode === 0 ? success : { kind: 'failure', message: output.slice(0, OUTPUT_CHARACTERS_MAX) };
  } catch (error) {
    if (!(error instanceof RuntimeError) || error.kind !== 'timeout') throw error;
    return {
      kind: 'failure',
      message: `command timed out: "${command.join(' ')}" timed out after ${goDuration(timeoutMs)}`,
    };
  }
}

async function httpProbe(get: HttpGet, target: ProbeTarget, deps: ProbeMeans, timeoutMs: number): Promise<ProbeResult> {
  const request = httpRequest(get, target.container, target.podIP, timeoutMs, 'probe');
  let answer: { readonly status: number; readonly body: string };
  try {
    answer = await deps.transport.http(request);
  } catch (error) {
    return { kind: 'failure', message: `Get "${urlOf(request)}": ${(error as Error).message}` };
  }
  const { status, body } = answer;
  if (status >= 200 && status < 300) return success;
  if (status >= 300 && status < 400)
    return { kind: 'success', warning: `Probe terminated redirects, Response body: ${body}` };
  return { kind: 'failure', message: `HTTP probe failed with statuscode: ${status}` };
}

async function grpcProbe(
  grpc: NonNullable<Probe['grpc']>,
  target: ProbeTarget,
  deps: ProbeMeans,
  timeoutMs: number,
): Promise<ProbeResult> {
  try {
    const answer = await deps.transport.grpc(target.podIP, grpc.port, grpc.service ?? '', timeoutMs);
    return answer === 'SERVING'
      ? success
      : { kind: 'failure', message: `service unhealthy (responded with "${answer}")` };
  } catch (error) {
    return { kind: 'failure', message: (error as Error).message };
  }
}

function urlOf({ scheme, host, port, path }: HttpProbeRequest): string {
  return `${scheme}://${host.includes(':') ? `[${host}]` : host}:${port}${path}`;
}
