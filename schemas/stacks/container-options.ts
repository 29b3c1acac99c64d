/** The pod annotation for container settings that a pod's spec cannot express. */

/** A JSON object that maps the names of containers and init containers to their `ContainerOptions`. Immutable. */
export const CONTAINER_OPTIONS = 'troupe.dev/container-options';

/** The reason of the Warning event for `keepUndeclaredVolumes`. */
export const UNDECLARED_VOLUME = 'UndeclaredVolume';

export interface ContainerOptions {
  /** Runs the runtime's init process as PID 1, which forwards signals and reaps zombies. */
  readonly init?: boolean;
  /** By resource name, such as `nofile`. -1 means unlimited. */
  readonly ulimits?: Readonly<Record<string, Ulimit>>;
  /** Replaces the image's STOPSIGNAL: `SIGINT`, `INT` or `2`. */
  readonly stopSignal?: string;
  /** Replaces the image's USER: `name`, `name:group` or `1000:group`. Not allowed with `runAsUser` or `runAsGroup`. */
  readonly user?: string;
  /** Uses the image's HEALTHCHECK, if it has one, as the readiness probe. Not allowed with a `readinessProbe`. */
  readonly imageHealthcheck?: HealthcheckTiming;
  /** The period of the readiness probe until its first success, if that is shorter: Compose's `start_interval`. */
  readonly startIntervalSeconds?: number;
  /** Makes the pod's DNS server answer at 127.0.0.11 too, as in Docker's networks. Not allowed with `hostNetwork`. */
  readonly dockerDns?: boolean;
  /** Keeps the image's VOLUME paths at which nothing is mounted for the pod, or for its stack's service. */
  readonly keepUndeclaredVolumes?: boolean;
  /** Names of claim or emptyDir volumes that are filled, while empty, with the image's files at the mount path. */
  readonly fillVolumes?: readonly string[];
}

export interface Ulimit {
  readonly soft: number;
  readonly hard: number;
}

/** Overrides the image's interval, timeout and retries. */
export interface HealthcheckTiming {
  readonly periodSeconds?: number;
  readonly timeoutSeconds?: number;
  readonly failureThreshold?: number;
}

/** Returns the annotation for a pod template, or nothing if no container has an option. */
export function containerOptionsAnnotation(
  byContainer: Readonly<Record<string, ContainerOptions>>,
): Record<string, string> {
  const used = Object.entries(byContainer).filter(([, options]) => JSON.stringify(options) !== '{}');
  return used.length > 0 ? { [CONTAINER_OPTIONS]: JSON.stringify(Object.fromEntries(used)) } : {};
}
