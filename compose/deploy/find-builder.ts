/** Finds out whether `docker build` uses BuildKit. Without it, `RUN --mount`, secrets and further contexts fail. */
import type { Docker } from './docker-command.js';

export interface Builder {
  /** For each `docker build`. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Set if the legacy builder is used. */
  readonly fix?: string;
}

/** Older commands have BuildKit built in, but off by default. Newer ones use it if they have the buildx plug-in. */
const PLUGIN_VERSION_MIN = 23;
const INSTALL_FIX = "install the package docker-buildx (docker-buildx-plugin from Docker's own repositories)";

/** `choice` is the user's DOCKER_BUILDKIT. Never rejects: the build reports a missing command. */
export async function findBuilder(docker: Pick<Docker, 'read'>, choice: string | undefined): Promise<Builder> {
  if (/^(0|f|false)$/i.test(choice ?? '')) return { fix: 'unset DOCKER_BUILDKIT' };
  const output = await docker.read(['--version']).catch(() => '');
  const major = /^Docker version (\d+)/.exec(output)?.[1];
  if (major === undefined) return {}; // Podman has its own builder.
  if (Number(major) < PLUGIN_VERSION_MIN) return { environment: { DOCKER_BUILDKIT: '1' } };
  return docker.read(['buildx', 'version']).then(
    () => ({}),
    () => ({ fix: INSTALL_FIX }),
  );
}
