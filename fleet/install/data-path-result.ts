/** Shows the result of a new machine's data path test, which its node agent writes only to the log. */
import path from 'node:path';
import { dataPathLines } from '../../networking/services/data-path.js';
import { awaitDataPathReport } from '../../server/node/data-path-file.js';
import type { Progress } from '../../server/process/progress.js';

/** Prints nothing if the node does not route Services. A failure does not undo the installation. */
export async function printDataPathResult(data: string, progress: Progress): Promise<void> {
  const report = await awaitDataPathReport(path.join(data, 'node'));
  if (report) progress.print(dataPathLines(report).join('\n'));
}
