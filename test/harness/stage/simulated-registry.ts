/** Makes a simulated machine pull the images of `registry.example`, which it would otherwise have already. */
import { type RegistryAuth, RuntimeError } from '../../../node-agent/containers/container-runtime.js';
import type { SimulatedRuntime } from '../../../node-agent/containers/simulated-runtime.js';

export const REGISTRY = 'registry.example';

/** Resolves when the image has arrived. Rejects with a RuntimeError to fail the pull. */
export type Download = (image: string, auth: RegistryAuth | undefined) => Promise<void>;

/** Returns the images that the machine has pulled. Those whose name starts with `missing` do not exist. */
export function connectRegistry(runtime: SimulatedRuntime, download: Download): ReadonlySet<string> {
  const pulled = new Set<string>();
  const find = runtime.image.bind(runtime);
  runtime.image = async (image) => (image.startsWith(REGISTRY) && !pulled.has(image) ? undefined : find(image));
  runtime.pullImage = async (image: string, auth?: RegistryAuth) => {
    const found = await find(image);
    if (!found) throw new RuntimeError('image-not-found', `manifest for ${image} not found`);
    await download(image, auth);
    pulled.add(image);
    return found;
  };
  return pulled;
}
