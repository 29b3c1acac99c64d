/** Finds the processes that are still writing files, such as a stalled `scp` or `helm template > FILE`. */
import { constants } from 'node:fs';
import { lstat, readdir, readlink } from 'node:fs/promises';

/** A process with more descriptors is a server, and not worth the time. */
const DESCRIPTORS_MAX = 256;

/** Maps those of the real paths that are open for writing to a process ID. Sees only processes that it may inspect. */
export async function findWriters(files: ReadonlySet<string>): Promise<ReadonlyMap<string, string>> {
  const writers = new Map<string, string>();
  const list = (directory: string) => readdir(directory).catch((): string[] => []);
  for (const pid of files.size === 0 ? [] : await list('/proc')) {
    const descriptors = /^\d+$/.test(pid) ? await list(`/proc/${pid}/fd`) : [];
    if (descriptors.length > DESCRIPTORS_MAX) continue;
    const inspect = async (link: string) => {
      const file = await readlink(link);
      // The link's mode shows how the file was opened.
      if (files.has(file) && (await lstat(link)).mode & constants.S_IWUSR) writers.set(file, pid);
    };
    await Promise.allSettled(descriptors.map((descriptor) => inspect(`/proc/${pid}/fd/${descriptor}`)));
  }
  return writers;
}
