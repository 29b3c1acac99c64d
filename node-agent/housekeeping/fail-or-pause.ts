/**
 * Stops a pod for the node's sake. A failed pod never runs again, and only the control plane can replace it. So the pod
 * is paused first, and fails only if the control plane answers after its containers have stopped.
 */
import { sleep } from '../../runtime/process/clock.js';
import type { HousekeepingContext } from '../node/lazy-housekeeping.js';
import { PAUSED } from '../pod/pod-pause.js';
import type { PodWorker } from '../pod/pod-worker.js';

export interface PodStop {
  readonly message: string;
  readonly graceSeconds: number;
  /** Makes the pod fail. */
  readonly fail: () => void;
}

const POLL_MS = 50;
/** As long as a heartbeat may take. */
const ANSWER_MS = 5_000;

/** Resolves to true if the pod is paused, and the caller must resume it. Never rejects. */
export async function failOrPause(agent: HousekeepingContext, worker: PodWorker, stop: PodStop): Promise<boolean> {
  if (!worker.pause(stop.message, stop.graceSeconds)) stop.fail();
  const isStopping = () => (worker.terminating ? !worker.stopped : worker.isPaused && worker.runningIds.length > 0);
  while (!worker.closed && isStopping()) await sleep(agent.clock, POLL_MS);
  if (worker.closed) return false;
  // After a reboot, an exit code of 0 would otherwise pass for completed work.
  await agent.saveStatus(worker);
  const isReplaceable = worker.isPaused && (await agent.reachesControlPlane(ANSWER_MS));
  if (!worker.isPaused) return false;
  if (isReplaceable) {
    stop.fail();
    return false;
  }
  const message = `Paused because the control plane is unreachable and cannot replace the pod. ${stop.message}`.trim();
  agent.logger.warn({ pod: worker.key, cause: stop.message }, 'paused pod because the control plane is unreachable');
  agent.podEvent(worker.pod, 'Warning', PAUSED, message);
  return true;
}
