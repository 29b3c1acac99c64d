/**
 * Defines the layout of pod directories, `<root>/<pod uid>/{volumes,files,subpaths,certificates}/<name>`, and reads and writes the
 * files that the agent manages.
 */
import { chmod, mkdir, open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { VolumeError } from './pod-volumes.js';

/**
 * The mode of volumes that the agent creates. World-writable, because the pod's users are unknown; other users cannot
 * enter the pod's directory.
 */
export const VOLUME_MODE = 0o777;

export class PodDirectories {
  constructor(private readonly root: string) {}

  of(podUid: string): string {
    if (!/^[\w-][\w.-]*$/.test(podUid)) throw new VolumeError(`"${podUid}" is not a valid pod UID`);
    return join(this.root, podUid);
  }

  volume(podUid: string, name: string): string {
    return join(this.of(podUid), 'volumes', name);
  }

  #file(podUid: string, name: string): string {
    if (!/^[\w-][\w.-]*$/.test(name)) throw new VolumeError(`"${name}" is not a valid file name`);
    return join(this.of(podUid), 'files', name);
  }

  async writeFile(podUid: string, name: string, content: string, mode: number): Promise<string> {
    const path = this.#file(podUid, name);
    await mkdir(join(this.of(podUid), 'files'), { recursive: true, mode: 0o700 });
    await writeFile(path, content); // Written in place, because containers have this inode mounted.
    await chmod(path, mode);
    return path;
  }

  /** Leaves the mode of an existing directory alone. */
  async createDirectory(podUid: string, name: string): Promise<string> {
    const path = this.#file(podUid, name);
    await mkdir(join(this.of(podUid), 'files'), { recursive: true, mode: 0o700 });
    if (await mkdir(path, { recursive: true })) await chmod(path, 0o755);
    return path;
  }

  /** Returns the last `bytesMax` bytes, as the kubelet does for termination messages. Empty if the file is missing. */
  async readFile(podUid: string, name: string, bytesMax: number): Promise<string> {
    const file = await open(this.#file(podUid, name)).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return undefined;
      throw error;
    });
    if (!file) return '';
    try {
      const { size } = await file.stat();
      const length = Math.min(size, bytesMax);
      const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, size - length);
      return buffer.toString('utf8', 0, bytesRead);
    } finally {
      await file.close();
    }
  }
}
