/** In the node's container: gets restic, which the node's image lacks. */
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { writeFileAtomic } from '../../../runtime/process/atomic-file.js';
import { probeProgram } from '../../../server/dependencies/find-program.js';
import { Progress } from '../../../server/process/progress.js';
import type { NodeContainerLink } from '../../feature.js';
import { fetchRestic, RESTIC } from '../restic/find-restic.js';
import { CALLS, type ResticSource } from './messages.js';

/** Copies the user's restic if it runs here, and otherwise downloads the pinned release. Throws one line. */
export async function provideRestic({ link }: NodeContainerLink, dataDirectory: string): Promise<string> {
  const directory = join(dataDirectory, 'restic');
  const file = join(directory, RESTIC.name);
  const isUsable = async () => 'path' in (await probeProgram(RESTIC, file));
  if (await isUsable()) return file;
  const { executable, mirror } = await link.call<ResticSource>(CALLS.getRestic);
  if (executable) {
    await mkdir(directory, { recursive: true });
    await writeFileAtomic(file, executable, 0o755);
    if (await isUsable()) return file;
  }
  try {
    return (await fetchRestic(new Progress(), { TROUPE_RESTIC_DIR: directory, TROUPE_RESTIC_MIRROR: mirror })).path;
  } catch (error) {
    throw new Error(
      `failed to download restic for the node's container (${(error as Error).message}): let the engine reach GitHub, or start \`troupe up\` with TROUPE_RESTIC_MIRROR`,
    );
  }
}
