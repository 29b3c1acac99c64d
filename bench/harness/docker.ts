/** Access to the local Docker Engine, if there is one. */
import { existsSync } from 'node:fs';
import Docker from 'dockerode';

const socketPath = '/var/run/docker.sock';

/** Returns undefined if there is no Docker Engine. */
export function dockerSocket(): string | undefined {
  return existsSync(socketPath) ? socketPath : undefined;
}

export function docker(): Docker {
  return new Docker({ socketPath });
}
