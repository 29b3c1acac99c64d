/** What a cluster may leave behind in a Docker Engine and on its machine. */
import type { UserMachine } from './user-machine.js';

/** Containers, volumes, mounts and network interfaces, for comparing before and after. */
export async function tracesOn({ docker, onEngineMachine }: UserMachine): Promise<unknown> {
  const script =
    "cut -d' ' -f5 /proc/self/mountinfo | grep -e troupe-node -e /pods/ || :; ls /run | grep troupe || :; busybox ip -o link | cut -d: -f2";
  return {
    containers: (await docker.listContainers({ all: true })).map(({ Names }) => Names),
    volumes: (await docker.listVolumes()).Volumes?.map(({ Name }) => Name) ?? [],
    machine: await onEngineMachine(script),
  };
}
