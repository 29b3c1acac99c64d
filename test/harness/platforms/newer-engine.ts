/** Starts the Docker or Podman of Debian sid, without installing it. */
import Docker from 'dockerode';
import { dockerOptions } from '../../../node-agent/containers/docker-address.js';
import { type OwnEngine, startTestEngine } from '../../../tools/test-runner/test-engine.js';
import { type DebianRoot, debianRoot } from './debian-root.js';
import type { PlatformContext } from './platform.js';

export interface NewerEngine extends OwnEngine {
  readonly docker: Docker;
}

/**
 * In the engine's mount namespace, sid's programs and libraries cover the machine's, and its settings fill in for those
 * that the machine lacks. /run is empty, so that no other engine's socket is found.
 */
export const upgradeTo = (root: string): string => `
mount -t overlay -o 'lowerdir=${root}/usr:/usr' overlay /usr || exit 1
mount -t overlay -o 'lowerdir=/etc:${root}/etc' overlay /etc || exit 1
mount -t tmpfs -o mode=755 tmpfs /run || exit 1
mount --make-rshared /
# npm puts an unrelated nft on the PATH.
export PATH=/usr/sbin:/usr/bin
`;

/**
 * `$1` is the engine's directory. Docker 29 makes the containerd image store, this minimum version and this limit of open
 * files its defaults.
 */
const DOCKER = `
ulimit -S -n 1024
echo '{"features": {"containerd-snapshotter": true}}' > "$1/features.json"
dockerd() { shift 2; DOCKER_MIN_API_VERSION=1.44 exec /usr/sbin/dockerd --config-file "$engine/features.json" "$@"; }
`;

/** The socket is also where Podman's own unit puts it. Podman logs in local time, so the machine is not in UTC. */
const PODMAN = `
[ ! -e /usr/share/zoneinfo/Asia/Kolkata ] || mount --bind /usr/share/zoneinfo/Asia/Kolkata /etc/localtime
start_engine() {
  busybox ip link set lo up || return 1
  printf '[storage]\\ndriver = "overlay"\\ngraphroot = "%s/storage"\\nrunroot = "/run/containers"\\n' "$1" > "$1/storage.conf"
  printf '[containers]\\ndefault_ulimits = ["nofile=1024:1024", "nproc=4096:4096"]\\n[engine]\\ncgroup_manager = "cgroupfs"\\nevents_logger = "file"\\nlock_type = "file"\\n[network]\\nnetwork_config_dir = "%s/networks"\\n' "$1" > "$1/containers.conf"
  mkdir /run/podman && ln -s "$1/docker.sock" /run/podman/podman.sock || return 1
  CONTAINERS_STORAGE_CONF=$1/storage.conf CONTAINERS_CONF=$1/containers.conf \\
    podman system service --time 0 "unix://$1/docker.sock" < /dev/null &
  dockerd=$!
}
`;

export const NEWER_DOCKER: DebianRoot = { suite: 'sid', packages: ['docker.io'] };

const ENGINES = {
  docker: { wanted: NEWER_DOCKER, setUp: DOCKER },
  podman: {
    wanted: { suite: 'sid', packages: ['podman', 'runc', 'netavark', 'nftables', 'iptables'], configure: true },
    setUp: PODMAN,
  },
} as const;

/** Returns the shell commands that select the engine in a new mount namespace. `$1` is the engine's directory. */
export async function newerEngineSetUp(context: PlatformContext, name: keyof typeof ENGINES): Promise<string> {
  const { wanted, setUp } = ENGINES[name];
  return upgradeTo(await debianRoot(wanted, context.progress)) + setUp;
}

/** The engine is removed after the case. */
export async function startNewerEngine(context: PlatformContext, name: keyof typeof ENGINES): Promise<NewerEngine> {
  const options = { isolateMounts: true, isolateResolvers: true, setUp: await newerEngineSetUp(context, name) };
  const own = await context.progress.step('Starting the engine', () => startTestEngine(undefined, options));
  context.teardown(own.stop);
  if (own.engine.kind === 'absent') throw new Error(own.engine.reason);
  const docker = new Docker(dockerOptions(own.engine.docker));
  // Podman's containers outlive its service.
  context.teardown(async () => {
    for (const { Id } of await docker.listContainers())
      await docker
        .getContainer(Id)
        .kill()
        .catch(() => {});
  });
  return { ...own, docker };
}
