/** Checks whether a CRI runtime answers. */
import { CriClient, isUnimplemented } from '../../../node-agent/cri/cri-client.js';
import { cri } from '../../../node-agent/cri/methods.js';
import { SystemClock } from '../../../runtime/process/clock.js';

const ANSWER_MS = 10_000;

export interface CriProblem {
  readonly reason: string;
  /** Waiting would not help. */
  readonly isFinal: boolean;
}

export async function findCriProblem(socketPath: string): Promise<CriProblem | undefined> {
  const client = new CriClient(socketPath, new SystemClock());
  try {
    await client.call(cri.status, {}, { deadlineMs: ANSWER_MS });
    return undefined;
  } catch (error) {
    const isFinal = isUnimplemented(error);
    const reason = isFinal
      ? `the server at ${socketPath} does not serve CRI v1: remove "cri" from disabled_plugins in containerd's configuration`
      : `no CRI runtime answers at ${socketPath} (${((error as Error).cause as { description?: string } | undefined)?.description ?? (error as Error).message})`;
    return { reason, isFinal };
  } finally {
    client.close();
  }
}
