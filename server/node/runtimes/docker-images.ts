/** Moves images into and out of a Docker Engine. The driver is loaded only when it is used. */
import type { Readable } from 'node:stream';
import type { DockerAddress } from '../../../node-agent/containers/docker-address.js';
import { resolveDockerAddress } from './docker-address.js';
import { findEngineProblem } from './docker-engine.js';
import type { ImageStore } from './image-store.js';

export const dockerImageStore = (docker: DockerAddress): ImageStore => ({
  import: async (archive) =>
    (await import('../../../node-agent/containers/docker-local-image.js')).loadImages(docker, archive),
  async putBusyboxImage(name, content, { command, port }) {
    const { putBusyboxImage } = await import('../../../node-agent/containers/docker-local-image.js');
    await putBusyboxImage(docker, name, { ...content, changes: [`CMD ${JSON.stringify(command)}`, `EXPOSE ${port}`] });
  },
});

/** Returns the archive of an image in the user's engine, or why there is none. */
export async function exportDockerImage(name: string): Promise<Readable | string> {
  const docker = resolveDockerAddress();
  const problem = await findEngineProblem(docker);
  if (problem !== undefined) return problem;
  const { saveImage } = await import('../../../node-agent/containers/docker-local-image.js');
  return (await saveImage(docker, name)) ?? 'Docker has no such image';
}
