/** The file in which the agent records how far each LogSink has acknowledged its logs. */
import path from 'node:path';
import type { SavedCursors } from '../../node-agent/log-shipping/sink-cursors.js';
import { type Saved, SavedInFile } from '../../node-agent/node/site-store.js';
import type { ReportDamage } from '../../node-agent/offline/checkpoint-file.js';

export const sinkCursorsFile = 'log-sinks.json';

export const openSinkCursors = (dataDirectory: string, reportDamage: ReportDamage): Saved<SavedCursors> =>
  new SavedInFile(path.join(dataDirectory, sinkCursorsFile), reportDamage);
