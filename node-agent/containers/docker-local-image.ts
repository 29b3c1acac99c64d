/** Builds, loads and saves a Docker Engine's images, for use without a registry. */
import type { Readable } from 'node:stream';
import Docker from 'dockerode';
import { type DockerAddress, dockerOptions } from './docker-address.js';
import { jsonLines } from './docker/json-lines.js';
import { buildBusyboxImage, type BusyboxImageOptions } from './docker/local-image.js';

/** Returns the image ID. Idempotent: an existing image with the same content is left unchanged. */
export function putBusyboxImage(docker: DockerAddress, tag: string, options: BusyboxImageOptions): Promise<string> {
  return buildBusyboxImage(new Docker(dockerOptions(docker)), tag, options);
}

/** Like `docker load`. Throws the engine's error. */
export async function loadImages(docker: DockerAddress, archive: Readable): Promise<void> {
  const answer = await new Docker(dockerOptions(docker)).loadImage(archive, { quiet: true });
  for await (const { errorDetail } of jsonLines<{ errorDetail?: { message?: string } }>(answer))
    if (errorDetail) throw new Error(errorDetail.message);
}

/** Like `docker save`. Returns undefined if the engine has no such image. */
export async function saveImage(docker: DockerAddress, name: string): Promise<Readable | undefined> {
  const image = new Docker(dockerOptions(docker)).getImage(name);
  try {
    await image.inspect();
  } catch (error) {
    if ((error as { statusCode?: number }).statusCode === 404) return undefined;
    throw error;
  }
  return (await image.get()) as Readable;
}
