/** Tells Docker Engines apart, because one engine can have several addresses. */
import type { DockerAddress } from '../../../node-agent/containers/docker-address.js';
import { Engine } from '../../../node-agent/containers/docker/engine.js';
import { SystemClock } from '../../../runtime/process/clock.js';

/** Podman reports no stable ID, so its storage identifies it. */
export async function identifyEngine(docker: DockerAddress): Promise<string> {
  const engine = new Engine(docker, new SystemClock());
  const info: { ID?: string; Name?: string; DockerRootDir?: string } = await engine.call((api) => api.info());
  return [(await engine.isPodman()) ? info.Name : info.ID, info.DockerRootDir].join();
}

export async function hasAnyVolume(docker: DockerAddress, names: readonly string[]): Promise<boolean> {
  const engine = new Engine(docker, new SystemClock());
  const found = await Promise.all(names.map((name) => engine.find((api) => api.getVolume(name).inspect())));
  return found.some(Boolean);
}
