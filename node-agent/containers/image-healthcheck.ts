/** Reads the HEALTHCHECK from an image's configuration. Pure. */
import type { ImageHealthcheck } from './container-runtime.js';

const NANOSECONDS_PER_MS = 1e6;

/** The fields of an image's configuration that the OCI specification lacks. */
export interface HealthConfig {
  readonly Shell?: readonly string[] | null;
  readonly Healthcheck?: {
    readonly Test?: readonly string[] | null;
    readonly Interval?: number;
    readonly StartPeriod?: number;
    readonly StartInterval?: number;
    readonly Timeout?: number;
    readonly Retries?: number;
  } | null;
}

export function healthcheckOf({ Healthcheck, Shell }: HealthConfig): ImageHealthcheck | undefined {
  const { Test, Interval = 0, StartPeriod = 0, StartInterval = 0, Timeout = 0, Retries = 0 } = Healthcheck ?? {};
  const [form, ...words] = Test ?? [];
  if ((form !== 'CMD' && form !== 'CMD-SHELL') || words.length === 0) return undefined;
  return {
    command: form === 'CMD' ? words : [...(Shell?.length ? Shell : ['/bin/sh', '-c']), ...words],
    intervalMs: Interval / NANOSECONDS_PER_MS,
    hasStartPeriod: StartPeriod > 0,
    startIntervalMs: StartInterval / NANOSECONDS_PER_MS,
    timeoutMs: Timeout / NANOSECONDS_PER_MS,
    retries: Retries,
  };
}
