/** Starts the parts of features that run beside a cluster of `troupe up`, as clients of its API. */
import path from 'node:path';
import type { ClientContext } from '../../../features/feature.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { features } from '../../../server/features.js';
import { machineName } from '../../../server/node/machine.js';
import { fileLogger } from '../../../server/process/file-logger.js';
import type { Progress } from '../../../server/process/progress.js';

/** On a shared store, other machines may have the same files. An embedded cluster survives a change of hostname. */
export function startClients(
  kubeconfigPath: string,
  dataDirectory: string,
  isShared: boolean,
  progress: Progress,
): (() => void)[] {
  const node = isShared ? machineName() : 'local';
  const context: ClientContext = {
    dataDirectory,
    kubeconfig: kubeconfigPath,
    node,
    isMember: (name) => name === node || (isShared && name !== 'local'),
    clock: new SystemClock(),
    logger: fileLogger(path.join(dataDirectory, 'troupe.log')),
    progress,
  };
  return features.flatMap((feature) => feature.startClient?.(context) ?? []);
}
