/**
 * Derives a readiness probe from a container's options and its image's HEALTHCHECK. The probe is kept in a label of the
 * container, so that a restarted agent needs neither the image nor a request to the runtime.
 */
import type { Container, Pod } from '../../schemas/meta/object.js';
import { CONTAINER_OPTIONS, type ContainerOptions } from '../../schemas/stacks/container-options.js';
import type { ContainerState, ImageHealthcheck, ImageInfo } from '../containers/container-runtime.js';
import type { Probe } from '../probes/run-probe.js';
import { runtimeLabels } from './runtime-labels.js';
import { readHealthcheckLabel } from '../../migrations/readers/node-agent/pod/inherited-healthcheck.js';

/** Docker's defaults. */
const DEFAULTS = { intervalMs: 30_000, timeoutMs: 30_000, startIntervalMs: 5_000, retries: 3 };
/** A day. An image may name any duration, and a timer cannot hold every one. */
const SECONDS_MAX = 86_400;

const secondsOf = (ms: number): number => Math.min(SECONDS_MAX, Math.max(1, Math.ceil(ms / 1_000)));

function probeOf(check: ImageHealthcheck): Probe {
  return {
    exec: { command: check.command.map((word) => word.replaceAll('$', '$$$$')) }, // Probes expand `$(NAME)`.
    periodSeconds: secondsOf(check.intervalMs || DEFAULTS.intervalMs),
    ...(check.hasStartPeriod && { startIntervalSeconds: secondsOf(check.startIntervalMs || DEFAULTS.startIntervalMs) }),
    timeoutSeconds: secondsOf(check.timeoutMs || DEFAULTS.timeoutMs),
    failureThreshold: check.retries || DEFAULTS.retries,
  };
}

/** Returns the label's value, which is empty if the pod's spec says all there is to say. */
export function healthcheckLabel(
  { readinessProbe }: Container,
  { healthcheck }: ImageInfo,
  { imageHealthcheck, startIntervalSeconds }: ContainerOptions,
): string {
  const start = startIntervalSeconds === undefined ? undefined : { startIntervalSeconds };
  if (healthcheck && imageHealthcheck)
    return JSON.stringify({ ...probeOf(healthcheck), ...imageHealthcheck, ...start });
  return readinessProbe && start ? JSON.stringify({ ...readinessProbe, ...start }) : '';
}

/** Returns the container with the readiness probe that its label holds, if any. */
export function withHealthcheck({ metadata }: Pod, container: Container, { labels }: ContainerState): Container {
  const text = labels[runtimeLabels.healthcheck];
  if (!text || metadata.annotations?.[CONTAINER_OPTIONS] === undefined) return container;
  const readinessProbe = readHealthcheckLabel(text);
  return readinessProbe ? { ...container, readinessProbe } : container;
}
