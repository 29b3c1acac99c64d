/** The stage of test/contract/image-store.ts for a Docker Engine or Podman. */
import { randomUUID } from 'node:crypto';
import type Docker from 'dockerode';
import { DockerRuntime } from '../../node-agent/containers/docker-runtime.js';
import { performRootTask } from '../../node-agent/root-work/root-tasks.js';
import { SystemClock } from '../../runtime/process/clock.js';
import { silentLogger } from '../../runtime/process/logger.js';
import type { ImageStage } from './image-store.js';

export function dockerImageStage(docker: Docker, port: number, entering: readonly string[]): ImageStage {
  const ports = { clock: new SystemClock(), logger: silentLogger, asRoot: performRootTask };
  return {
    runtime: new DockerRuntime({ ...ports, docker, nodeName: 'images', clusterId: randomUUID() }),
    port,
    entering,
    tag(image, name) {
      const colon = name.lastIndexOf(':');
      return docker.getImage(image).tag({ repo: name.slice(0, colon), tag: name.slice(colon + 1) });
    },
  };
}
