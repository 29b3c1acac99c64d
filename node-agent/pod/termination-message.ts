/**
 * Reads a container's termination message from its termination log file, or from the tail of its log after an error.
 */
import { createTailStream } from './tail-stream.js';
import type { Container, Pod } from '../../schemas/meta/object.js';
import type { ContainerState } from '../containers/container-runtime.js';
import { agentLimits } from '../agent-limits.js';
import { terminationFile } from './container-mounts.js';
import { namesOfContainers } from './pod-facts.js';
import type { PodServices } from './pod-services.js';

/** Never rejects. Returns at most 4 KiB per container and 12 KiB per pod. */
export async function terminationMessage(
  services: PodServices,
  pod: Pod,
  container: Container,
  state: ContainerState,
): Promise<string> {
  if (state.startedAtMs === undefined) return ''; // The container never started.
  const share = Math.floor(agentLimits.terminationMessagesBytesMax / Math.max(1, namesOfContainers(pod).length));
  const bytesMax = Math.min(agentLimits.terminationMessageBytesMax, share);
  try {
    const file = terminationFile(container.name, state.attempt);
    const text = await services.volumes.readFile(pod.metadata.uid, file, agentLimits.terminationMessageBytesMax);
    if (text || state.exitCode === 0 || container.terminationMessagePolicy !== 'FallbackToLogsOnError')
      return Buffer.from(text).toString('utf8', 0, bytesMax);
    return await readLogTail(services, state, Math.min(bytesMax, agentLimits.fallbackLogBytesMax));
  } catch {
    return '';
  }
}

async function readLogTail(services: PodServices, state: ContainerState, bytesMax: number): Promise<string> {
  const stream = createTailStream(64 * 1024);
  const options = { follow: false, previous: false, timestamps: false, tailLines: agentLimits.fallbackLogLinesMax };
  await services.runtime.logs(state.id, options, stream);
  return stream.text().slice(-bytesMax);
}
