/** Loads local images into containerd. */
import type { Readable } from 'node:stream';
import { SystemClock } from '../../runtime/process/clock.js';
import { busyboxArchive, type BusyboxOptions } from '../containers/busybox-archive.js';
import { RuntimeError } from '../containers/container-runtime.js';
import type { CriRuntimeOptions } from './cri-runtime.js';
import { imageArchive } from '../containers/image-archive.js';
import { CriClient } from './cri-client.js';
import { Ctr } from './ctr.js';
import { architecture } from './machine-facts.js';
import { cri } from './methods.js';

/** Throws RuntimeError. */
export async function importImages(
  { socketPath, ctr }: Pick<CriRuntimeOptions, 'socketPath' | 'ctr'>,
  archive: Readable,
): Promise<void> {
  const client = new CriClient(socketPath, new SystemClock());
  const { name } = await client.call(cri.version, {}).finally(() => client.close());
  if (name !== 'containerd')
    throw new RuntimeError(
      'invalid',
      `${name} has no call to import images: run \`podman load\` as root, which shares CRI-O's images`,
    );
  await new Ctr({ ...ctr, socketPath }).import(archive);
}

/** Returns the archive of an image with the machine's busybox. `config` is that of an OCI image. */
export async function busyboxImage(name: string, content: BusyboxOptions = {}, config: object = {}): Promise<Buffer> {
  const whole = { Env: ['PATH=/bin:/usr/bin:/sbin:/usr/sbin'], Cmd: ['sh'], ...config };
  return imageArchive({ name, architecture: architecture(), layer: await busyboxArchive(content), config: whole });
}
