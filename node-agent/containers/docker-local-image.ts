/** Builds an image locally and loads it into the Docker Engine, for use without a registry. */
import Docker from 'dockerode';
import { type DockerAddress, dockerOptions } from './docker-address.js';
import { buildBusyboxImage, type BusyboxImageOptions } from './local-image.js';

/** Returns the image ID. Idempotent: an existing image with the same content is left unchanged. */
export function putBusyboxImage(docker: DockerAddress, tag: string, options: BusyboxImageOptions): Promise<string> {
  return buildBusyboxImage(new Docker(dockerOptions(docker)), tag, options);
}
