/**
 * Stops a pod for the node's sake. A failed pod never runs again, and only the control plane can replace it. So the pod
 * is paused first, and fails only if the control plane answers after its containers have stopped. In a site, where the
 * next node may be the only other one, the control plane must also confirm that a replacement fits.
 */
import { sleep } from '../../runtime/process/clock.js';
import { PAUSED } from '../../schemas/kinds/pod/paused-containers.js';
import type { HousekeepingContext } from '../node/lazy-housekeeping.js';
import type { PodWorker } from '../pod/pod-worker.js';

export interface PodStop {
  readonly message: string;
  readonly graceSeconds: number;
  /** Only a failure frees what the pod holds, so it need not fit on another node. */
  readonly needsFailure?: boolean;
  /** Makes the pod fail. */
  readonly fail: () => void;
}

const POLL_MS = 50;
/** As long as a heartbeat may take. */
const ANSWER_MS = 5_000;

/** Whether a pod of a site would run elsewhere. The control plane takes minutes to miss a dead neighbor. */
export async function fitsElsewhere(agent: HousekeepingContext, worker: PodWorker): Promise<boolean> {
  if (agent.machine.siteConditions?.some(([, , reason]) => reason === 'NeighborLost')) return false;
  return agent.canReplacePod(worker, ANSWER_MS);
}

/** Resolves to true if the pod is paused, and the caller must resume it. Never rejects. */
export async function failOrPause(agent: HousekeepingContext, worker: PodWorker, stop: PodStop): Promise<boolean> {
  if (!worker.pause(stop.message, stop.graceSeconds)) stop.fail();
  const isStopping = () => (worker.terminating ? !worker.stopped : worker.isPaused && worker.runningIds.length > 0);
  while (!worker.closed && isStopping()) await sleep(agent.clock, POLL_MS);
  if (worker.closed) return false;
  // After a reboot, an exit code of 0 would otherwise pass for completed work.
  await agent.saveStatus(worker);
  const needsRoom = agent.machine.isInSite && !stop.needsFailure;
  const isReplaceable =
    worker.isPaused && (await (needsRoom ? fitsElsewhere(agent, worker) : agent.reachesControlPlane(ANSWER_MS)));
  if (!worker.isPaused) return false;
  if (isReplaceable) {
    stop.fail();
    return false;
  }
  const why = needsRoom ? 'no other node is known to have room for it' : 'the control plane is unreachable';
  const message = `Paused instead of failed, because ${why}. ${stop.message}`.trim();
  agent.logger.warn({ pod: worker.key, cause: stop.message }, `paused pod because ${why}`);
  agent.podEvent(worker.pod, 'Warning', PAUSED, message);
  return true;
}
