/** Estimates how long its probes keep a pod from being ready, if its application starts within a second. Pure. */
import type { Container, PodSpec } from '../../../../schemas/meta/object.js';

/** Without an initial delay, the first attempt comes before the application listens. */
function secondsOf(probe: Container['readinessProbe'], listensAfterSeconds = 0): number {
  if (!probe) return listensAfterSeconds;
  const { initialDelaySeconds = 0, periodSeconds = 10, successThreshold = 1 } = probe;
  const firstSuccess = Math.max(initialDelaySeconds, listensAfterSeconds) || periodSeconds;
  return firstSuccess + (successThreshold - 1) * periodSeconds;
}

export function probeSecondsOf({ containers, initContainers = [] }: PodSpec): number {
  let [startSeconds, readySeconds] = [0, 0];
  for (const container of [...initContainers, ...containers]) {
    const startupSeconds = secondsOf(container.startupProbe);
    readySeconds = Math.max(readySeconds, startSeconds + secondsOf(container.readinessProbe, startupSeconds));
    // Later containers wait for a sidecar's startup probe.
    if (initContainers.includes(container)) startSeconds += startupSeconds;
  }
  return readySeconds;
}
