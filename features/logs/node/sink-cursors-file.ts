/** The file in which the agent records how far each LogSink has acknowledged its logs. */
import { existsSync, rmSync } from 'node:fs';
import path from 'node:path';
import { logArchiveDirectory, sinkCursorsFile } from '../../../node-agent/housekeeping/housekeeping-files.js';
import type { SavedCursors } from '../shipping/sink-cursors.js';
import { type Saved, SavedInFile } from '../../../node-agent/node/site-store.js';
import type { ReportDamage } from '../../../node-agent/offline/checkpoint-file.js';

/** Call before the archive is opened. The cursors of a deleted archive would skip the first lines of the new one. */
export function openSinkCursors(dataDirectory: string, reportDamage: ReportDamage): Saved<SavedCursors> {
  const file = path.join(dataDirectory, sinkCursorsFile);
  if (!existsSync(path.join(dataDirectory, logArchiveDirectory))) rmSync(file, { force: true });
  return new SavedInFile(file, reportDamage);
}
