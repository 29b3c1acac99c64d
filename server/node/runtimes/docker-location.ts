/**
 * Finds out whether the Docker Engine runs its containers on this machine. With Docker Desktop or Colima it does not,
 * although its socket is local.
 */
import { readdirSync } from 'node:fs';
import { hostname, release } from 'node:os';
import type { DockerAddress } from '../../../node-agent/containers/docker-address.js';
import { Engine } from '../../../node-agent/containers/docker/engine.js';
import type { DockerInfo } from '../../../node-agent/containers/docker/host-info.js';
import { ensurePauseImage, PAUSE_IMAGE } from '../../../node-agent/containers/docker/pause-image.js';
import { removeForcibly } from '../../../node-agent/containers/docker/remove.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { tryReadText } from '../../../runtime/process/try-read.js';

/** `rootless` is an engine on this machine that runs without root. */
export type EngineLocation = 'here' | 'rootless' | 'elsewhere';

const ENGINE_PROCESSES = new Set(['dockerd', 'podman']);

/** Never rejects: on Linux, an engine that cannot be examined counts as local. */
export async function locateEngine(docker: DockerAddress): Promise<EngineLocation> {
  if (process.platform !== 'linux') return 'elsewhere';
  const engine = new Engine(docker, new SystemClock());
  try {
    const info: DockerInfo = await engine.call((api) => api.info());
    if (info.KernelVersion !== release()) return 'elsewhere';
    if (info.SecurityOptions?.includes('name=rootless')) return 'rootless';
    // WSL distributions share their kernel with Docker Desktop, and containers share it with their host.
    if (info.Name === hostname() && hasEngineProcess()) return 'here';
    return (await seesContainerProcess(engine)) ? 'here' : 'elsewhere';
  } catch {
    return 'here';
  }
}

/** Daemons start early, so the search is usually short. */
const hasEngineProcess = (): boolean =>
  readdirSync('/proc').some(
    (name) => /^\d+$/.test(name) && ENGINE_PROCESSES.has(tryReadText(`/proc/${name}/comm`).trim()),
  );

/** Runs a container as the current user, whose processes are visible even if /proc is mounted with `hidepid`. */
async function seesContainerProcess(engine: Engine): Promise<boolean> {
  await ensurePauseImage(engine);
  const container = await engine.call((api) =>
    api.createContainer({
      Image: PAUSE_IMAGE,
      User: `${process.getuid?.()}:${process.getgid?.()}`,
      NetworkDisabled: true,
      HostConfig: { NetworkMode: 'none', CapDrop: ['ALL'], LogConfig: { Type: 'none', Config: {} } },
    }),
  );
  try {
    await engine.call(() => container.start());
    const { State } = await engine.call(() => container.inspect());
    return tryReadText(`/proc/${State.Pid}/cgroup`).includes(container.id);
  } finally {
    await removeForcibly(engine, container.id);
  }
}
