/** Reads the volumes that the engine created for a container's image. */
import type { AnonymousVolume } from '../container-runtime.js';
import type { Engine } from './engine.js';

/** Returns none for a container that is gone. */
export async function listAnonymousVolumes(engine: Engine, id: string): Promise<AnonymousVolume[]> {
  const container = await engine.find((docker) => docker.getContainer(id).inspect());
  return (container?.Mounts ?? [])
    .filter(({ Name = '' }) => /^[\da-f]{64}$/.test(Name))
    .map(({ Destination: path }) => ({
      path,
      read: () => engine.read(`/containers/${id}/archive`, { path: `${path}/.` }),
    }));
}
