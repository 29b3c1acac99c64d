/** Configures a node's log archive: where it is, how large, and which of Troupe's own logs it takes. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { logArchiveDirectory } from '../../../node-agent/housekeeping/housekeeping-files.js';
import { archiveFamilies } from '../archive/archive-metrics.js';
import type { ArchiveOpener } from '../archive/node-logs.js';
import type { OwnLog } from '../archive/store/disk-archive.js';
import { type ArchiveSettings, ThreadArchive, type ThreadDependencies } from '../archive/thread-archive.js';
import type { ProcessMetrics } from '../../../runtime/metrics/metrics-registry.js';
import type { LogArchiveLimits } from '../../../server/flags/log-archive-flags.js';
import { eventLogFile, excessEventLogFile } from '../../../server/process/event-log.js';
import { ownLogLimits } from '../../../server/process/log-rotation.js';
import type { Progress } from '../../../server/process/progress.js';

interface MachineLogsContext extends Omit<ThreadDependencies, 'print'> {
  readonly dataDirectory: string;
  readonly progress: Pick<Progress, 'print'>;
  readonly metrics?: ProcessMetrics | undefined;
}

const RETENTION_MS = 7 * 86_400_000;
const PROCESSES = ['troupe', 'node', 'host', 'gateway', 'keeper'];

/** A machine's processes have their directories side by side, each named after its process. */
function ownLogsOf(dataDirectory: string): OwnLog[] {
  const fileOf = (process: string, name: string) => {
    const beside = path.join(dataDirectory, '..', process, name);
    const isBeside = path.basename(dataDirectory) === 'node' && process !== 'troupe';
    return {
      path: isBeside ? beside : path.join(dataDirectory, name),
      format: 'json-lines',
      rotatedMax: ownLogLimits.oldFilesMax,
    } as const;
  };
  const none = { namespace: '', pod: '', podUid: '', attempt: 0 };
  return [
    { run: { ...none, id: 'events', source: 'events', container: 'events' }, file: fileOf('host', eventLogFile) },
    {
      run: { ...none, id: 'excess-events', source: 'events', container: 'events' },
      file: fileOf('host', excessEventLogFile),
    },
    ...PROCESSES.map(
      (name): OwnLog => ({
        run: { ...none, id: `system-${name}`, source: 'system', container: name },
        file: fileOf(name, `${name}.log`),
      }),
    ),
  ];
}

export function createArchiveOpener(
  { progress, ...context }: MachineLogsContext,
  { budgetBytes, retentionMs = RETENTION_MS }: LogArchiveLimits = {},
  collectorRoots?: ArchiveSettings['collectorRoots'],
): ArchiveOpener {
  const dataDirectory = path.resolve(context.dataDirectory);
  const [directory, ownLogs] = [path.join(dataDirectory, logArchiveDirectory), ownLogsOf(dataDirectory)];
  const settings = { dataDirectory, directory, budgetBytes, retentionMs, collectorRoots, ownLogs };
  return {
    open() {
      const archive = new ThreadArchive(settings, { ...context, print: (line) => progress.print(line) });
      // The node's other metrics do not depend on the archive's thread.
      context.metrics?.node.collect(() => archive.stats().then(archiveFamilies, () => []));
      return archive;
    },
    hasWork: () => existsSync(directory) || ownLogs.some(({ file }) => existsSync(`${file.path}.1`)),
  };
}
