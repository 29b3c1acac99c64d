/** Lifecycle hooks: exec, httpGet, sleep. */
import { sleep } from '../../runtime/process/clock.js';
import type { Container, Pod } from '../../schemas/meta/object.js';
import { httpRequest } from '../probes/http-request.js';
import { type HttpProbeRequest, NOT_TLS } from '../probes/probe-transport.js';
import { podText } from './pod-facts.js';
import type { PodServices } from './pod-services.js';

export type Handler = NonNullable<NonNullable<Container['lifecycle']>['postStart']>;

export interface HookTarget {
  readonly container: Container;
  readonly id: string;
  readonly podIP: string;
  /** Receives warnings about a hook that succeeded. */
  readonly warn?: (reason: string, message: string) => void;
}

export type HookServices = Pick<PodServices, 'clock' | 'runtime' | 'transport'>;

/** The timeout for hooks that have no other limit: two days. Every wait must be bounded. */
const HOOK_MS_MAX = 172_800_000;

/** Rejects with the kubelet's error message, or with the signal's reason if aborted. */
export async function runHook(
  services: HookServices,
  handler: Handler,
  target: HookTarget,
  timeoutMs = HOOK_MS_MAX,
  signal?: AbortSignal,
): Promise<void> {
  const work = runHandler(services, handler, target, timeoutMs, signal);
  if (!signal) return work;
  work.catch(() => undefined); // The hook may fail after the caller has stopped waiting.
  signal.throwIfAborted();
  const { promise: ended, reject } = Promise.withResolvers<never>();
  const onAbort = (): void => reject(signal.reason);
  signal.addEventListener('abort', onAbort, { once: true });
  await Promise.race([work, ended]).finally(() => signal.removeEventListener('abort', onAbort));
}

/** Returns the kubelet's message for a failed hook. */
export function hookFailure(
  pod: Pod,
  { name }: Container,
  { exec, httpGet, sleep: pause }: Handler,
  error: Error,
): string {
  const what = exec
    ? `Exec lifecycle hook ([${(exec.command ?? []).join(' ')}])`
    : httpGet
      ? `HTTP lifecycle hook (${httpGet.path})`
      : `Sleep lifecycle hook (${pause?.seconds})`;
  return `${what} for Container ${JSON.stringify(name)} in Pod ${JSON.stringify(podText(pod))} failed - error: ${error.message}`;
}

/** Any HTTP response counts as success. An HTTPS hook that gets a plain HTTP response is retried once without TLS. */
async function runHttpHook(
  { transport }: HookServices,
  request: HttpProbeRequest,
  warn: HookTarget['warn'],
): Promise<void> {
  try {
    await transport.http(request);
  } catch (error) {
    if (request.scheme !== 'https' || !(error as Error).message.includes(NOT_TLS)) throw error;
    const headers = request.headers.filter(([name]) => name !== 'Authorization');
    await transport.http({ ...request, scheme: 'http', headers });
    const hook = `request to HTTPS lifecycle hook ${request.host}:${request.port}`;
    warn?.('LifecycleHTTPFallback', `${hook} got HTTP response, retry with HTTP succeeded`);
  }
}

async function runHandler(
  services: HookServices,
  handler: Handler,
  { container, id, podIP, warn }: HookTarget,
  timeoutMs: number,
  signal?: AbortSignal,
): Promise<void> {
  if (handler.exec) {
    const command = handler.exec.command ?? [];
    const { exitCode, output } = await services.runtime.execSync(id, command, timeoutMs);
    if (exitCode !== 0)
      throw new Error(`command '${command.join(' ')}' exited with ${exitCode}: , message: ${JSON.stringify(output)}`);
  } else if (handler.httpGet) {
    const request = httpRequest(handler.httpGet, container, podIP, timeoutMs, 'lifecycle');
    await runHttpHook(services, request, warn);
  } else if (handler.sleep) {
    await sleep(services.clock, Math.min(handler.sleep.seconds * 1_000, timeoutMs), signal);
  }
}
