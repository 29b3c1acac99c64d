/**
 * Archives a directory of a Podman container that never runs. Podman's own archive makes root the owner of every file,
 * and is empty where the image declares a VOLUME.
 */
import type { Readable } from 'node:stream';
import { RuntimeError } from '../container-runtime.js';
import { archiveDirectory, directoryIn } from '../image-directory.js';
import type { Engine } from './engine.js';

/** `into` is not called if there is no such directory. Removing the container unmounts it. Throws RuntimeError. */
export async function readMountedDirectory(
  engine: Engine,
  name: string,
  path: string,
  into: (archive: Readable) => Promise<void>,
): Promise<void> {
  const request = { path: `/libpod/containers/${name}/mount`, method: 'POST', statusCodes: { 200: true } };
  const root = await engine.call(
    (docker) =>
      new Promise<string>((resolve, reject) =>
        docker.modem.dial(request, (error, answer) =>
          error ? reject(error) : resolve((answer as string | Buffer).toString().trim()),
        ),
      ),
  );
  // Podman creates /etc in every container.
  if (!(await directoryIn(root, '/etc')))
    throw new RuntimeError(
      'invalid',
      `cannot read the image's files in ${root}: run Troupe as root on Podman's machine`,
    );
  await archiveDirectory(root, path, into);
}
