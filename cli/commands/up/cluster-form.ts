/** Whether a start of `troupe up` is one process, or the distributed form. A cluster keeps the form of its first start. */
import { readLayout } from '../../../server/distributed/layout.js';
import { knownClusterId } from '../../../server/node/cluster-id.js';
import { commandLine, dataFlag, displayPath } from '../../../server/process/command-line.js';

interface FormFlags {
  readonly hosts?: number | undefined;
}

export const isDistributed = ({ hosts }: FormFlags, dataDirectory: string): boolean =>
  hosts !== undefined || readLayout(dataDirectory) !== undefined;

/** Throws a one-line Error. */
export function assertFormIsKept({ hosts }: FormFlags, dataDirectory: string): void {
  if (hosts === undefined || knownClusterId(dataDirectory) === undefined || readLayout(dataDirectory)) return;
  const purge = commandLine('down', [...dataFlag(dataDirectory), '--purge']);
  throw new Error(
    `the cluster in ${displayPath(dataDirectory)} was created without --hosts, and cannot be converted. Choose another directory with --data, or delete the cluster: ${purge}`,
  );
}
