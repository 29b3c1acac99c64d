/** The commands of a container: its process, health check and hooks. */
import { parseDurationMs } from '../../schemas/go/duration.js';
import type { Container } from '../../schemas/meta/object.js';
import type { ContainerOptions } from '../../schemas/stacks/container-options.js';
import type { Duration } from '../project.js';
import { nonEmpty, type ServiceScope } from './scope.js';

export const INT32_MAX = 2 ** 31 - 1;
/** Docker's defaults. */
const HEALTHCHECK = { periodSeconds: 30, timeoutSeconds: 30, failureThreshold: 3 };
const START_INTERVAL_SECONDS = 5;
/** The most that container options allow: a day, or that many retries. */
const TIMING_MAX = 86_400;

/** A pod replaces `$(NAME)` and `$$` in its commands and probes. */
export const escapeDollars = (words: readonly string[] | null | undefined): string[] | undefined =>
  nonEmpty(words?.map((word) => word.replaceAll('$', '$$$$')));

/** Rounds up, since Kubernetes counts whole seconds. */
export function secondsOf(duration: Duration | undefined): number | undefined {
  const ms = duration === undefined ? undefined : parseDurationMs(duration);
  return ms === undefined ? undefined : Math.min(INT32_MAX, Math.ceil(ms / 1_000));
}

/** Docker rejects these too, or else would wait forever. */
export function checkDurations({ service: { healthcheck = {}, stop_grace_period }, notices, at }: ServiceScope): void {
  const check = (duration: Duration | undefined, ...keys: string[]) => {
    if (duration?.startsWith('-')) notices.refuse('invalid-value', at(...keys), 'must not be negative');
  };
  check(stop_grace_period, 'stop_grace_period');
  for (const key of ['interval', 'timeout', 'start_period', 'start_interval'] as const)
    check(healthcheck[key], 'healthcheck', key);
}

export function processOf({ service, notices, at }: ServiceScope): Pick<Container, 'command' | 'args'> {
  const { entrypoint, command } = service;
  const isCleared = entrypoint && entrypoint.length <= 1 && !entrypoint[0];
  if (!isCleared) return { command: escapeDollars(entrypoint), args: escapeDollars(command) };
  if (!command?.length) notices.refuse('empty-entrypoint', at('entrypoint'));
  return { command: escapeDollars(command) };
}

export type Health = Pick<Container, 'readinessProbe'> &
  Pick<ContainerOptions, 'imageHealthcheck' | 'startIntervalSeconds'>;

/** Zero stands for the default. */
const timingOf = (value = 0): number | undefined => Math.min(TIMING_MAX, value) || undefined;

/** There is no liveness probe, because Compose does not restart an unhealthy container. */
export function healthOf({ service: { healthcheck = {} }, notices, at }: ServiceScope): Health {
  const [form, ...words] = healthcheck.test ?? [];
  if (healthcheck.disable || form === 'NONE') return {};
  const timing = {
    periodSeconds: timingOf(secondsOf(healthcheck.interval)),
    timeoutSeconds: timingOf(secondsOf(healthcheck.timeout)),
    failureThreshold: timingOf(healthcheck.retries),
  };
  const startIntervalSeconds = secondsOf(healthcheck.start_period)
    ? (timingOf(secondsOf(healthcheck.start_interval)) ?? START_INTERVAL_SECONDS)
    : undefined;
  if (form === undefined) return { imageHealthcheck: timing, startIntervalSeconds };
  if (words.length === 0) return notices.refuse('invalid-value', at('healthcheck', 'test'), 'needs a command') ?? {};

  const readinessProbe = {
    exec: { command: escapeDollars(form === 'CMD-SHELL' ? ['/bin/sh', '-c', ...words] : words) },
    periodSeconds: timing.periodSeconds ?? HEALTHCHECK.periodSeconds,
    timeoutSeconds: timing.timeoutSeconds ?? HEALTHCHECK.timeoutSeconds,
    failureThreshold: timing.failureThreshold ?? HEALTHCHECK.failureThreshold,
  };
  return { readinessProbe, startIntervalSeconds };
}

/** Unlike other commands, those of hooks are not expanded. */
export function lifecycleOf({ service, notices, at }: ServiceScope): Container['lifecycle'] {
  const [postStart, preStop] = (['post_start', 'pre_stop'] as const).map((key) => {
    const hooks = (service[key] ?? []) as readonly { readonly command?: string[] }[];
    if (hooks.length > 1) notices.refuse('hook', at(key, 1));
    return hooks[0] && { exec: { command: hooks[0].command } };
  });
  return postStart || preStop ? { postStart, preStop } : undefined;
}
