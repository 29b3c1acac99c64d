/** Makes up for what Podman's Docker-compatible API does differently. Loaded only if the engine is Podman. */
import { text } from 'node:stream/consumers';
import { type Mount, RuntimeError } from '../container-runtime.js';
import type { Engine } from './engine.js';
import type { DockerInfo } from './host-info.js';

/** Reads from Podman's own API. Returns an empty object if there is no such object. Throws RuntimeError. */
export async function queryLibpod<T>(engine: Engine, path: string): Promise<Partial<T>> {
  return JSON.parse((await engine.find(async () => text(await engine.read(`/libpod${path}`, {})))) ?? '{}');
}

/** With cgroup v2, the compatible API reports that no limit is supported. Podman's own API lists the controllers. */
export async function queryPodmanInfo(engine: Engine): Promise<DockerInfo> {
  const info: DockerInfo = { ...(await engine.call((docker) => docker.info())), isPodman: true };
  if (info.CgroupVersion !== '2') return info;
  const { host } = await queryLibpod<{ host: { cgroupControllers?: readonly string[] | null } }>(engine, '/info');
  const has = (controller: string) => host?.cgroupControllers?.includes(controller) ?? false;
  const [memory, cpu] = [has('memory'), has('cpu')];
  return { ...info, MemoryLimit: memory, SwapLimit: memory, CpuCfsQuota: cpu, CPUShares: cpu };
}

/**
 * Podman joins a mount's fields with commas and parses the result as CSV, so a path could add options or replace the
 * source. Throws RuntimeError `invalid`.
 */
export function checkMountPaths(mounts: readonly Mount[]): void {
  const path = mounts
    .flatMap(({ hostPath, containerPath }) => [hostPath, containerPath])
    .find((p) => /[,"\r\n]/.test(p));
  if (path === undefined) return;
  const rule = 'use a path without commas, double quotes and line breaks';
  throw new RuntimeError('invalid', `Podman cannot mount ${JSON.stringify(path)}: ${rule}`);
}
