/** A start that is refused leaves nothing of the data folder that it made, so that the next one begins anew wherever that is. */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { lockFolder } from '../../../runtime/snapshots/folder-lock.js';
import { isClusterFolder } from '../../../server/node/data-folder.js';

/** The message of a Docker Engine that didn't start names it. */
const engineLog = 'dockerd.log';

/** A cluster that has begun stays, and so does what another process uses that was started at the same time. */
export async function removeTraces(dataFolder: string): Promise<void> {
  if (!existsSync(dataFolder) || isClusterFolder(dataFolder) || readdirSync(dataFolder).includes(engineLog)) return;
  const store = path.join(dataFolder, 'store');
  const lock = existsSync(store) ? await lockFolder(store).catch(() => undefined) : { release: () => {} };
  if (!lock) return;
  rmSync(dataFolder, { recursive: true, force: true });
  lock.release();
}
