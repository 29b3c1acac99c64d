/**
 * Prepares image volumes. They are pulled like the image of the container that mounts them and fail with the same
 * reasons.
 */
import type { StartRequest } from './container-starter.js';
import { ensureImage } from './image-puller.js';
import type { PodServices } from './pod-services.js';

/** Throws what `ensureImage` throws, RuntimeError and VolumeError. */
export async function prepareImageVolumes(
  services: PodServices,
  { pod, container, backOff }: StartRequest,
): Promise<void> {
  for (const { name } of container.volumeMounts ?? []) {
    const image = pod.spec.volumes?.find((volume) => volume.name === name)?.image;
    if (!image?.reference) continue;
    const wanted = { ...container, image: image.reference, imagePullPolicy: image.pullPolicy };
    await services.volumes.populateImageVolume(pod, name, async () => {
      const { id } = await ensureImage(services, pod, wanted, backOff);
      return { id, unpack: (into) => services.runtime.unpackImage(id, into) };
    });
  }
}
