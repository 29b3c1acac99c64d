/** Machines in namespaces of their own, with each runtime and cgroup version. */
import { chownSync, mkdtempSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import Docker from 'dockerode';
import { CGROUP_MOUNT, isUnifiedMount } from '../../../../../node-agent/cgroups/cgroup-tree.js';
import { dockerHostOf, dockerOptions } from '../../../../../node-agent/containers/docker-address.js';
import { startTestEngine } from '../../../../../tools/test-runner/test-engine.js';
import { startBareMachine } from '../../../../harness/platforms/bare-machine.js';
import { ensureTestImage } from '../../../../harness/cluster/images.js';
import { startTroupe, type TroupeProcess } from '../../../../harness/cluster/troupe-process.js';
import { importTestImage } from '../../../../harness/platforms/import-test-image.js';
import type { PlatformContext } from '../../../../harness/platforms/platform.js';

export interface MachineKind {
  readonly runtime: 'docker' | 'containerd';
  /** Otherwise the machine's own version. */
  readonly hasCgroupV2?: boolean;
  /** With Docker: Troupe runs as a user who may use the engine. */
  readonly isUnprivileged?: boolean;
}

/** The freezer is part of cgroup v2 itself. The controllers stay with v1, so runc gets no limits to apply. */
const SWITCH_TO_V2 = `
mount -t tmpfs tmpfs /mnt && cp "$(command -v runc)" /mnt/runc || exit 1
cat > /mnt/wrapper <<'END'
#!/bin/sh
case "$*" in *' create '*) perl -pi -e 's/"resources":(\\{(?:[^{}]|(?1))*\\})/"resources":{}/' config.json; esac
exec /mnt/runc "$@"
END
chmod +x /mnt/wrapper && mount --bind /mnt/wrapper "$(command -v runc)" || exit 1
umount -l ${CGROUP_MOUNT} && mount -t cgroup2 cgroup2 ${CGROUP_MOUNT} || exit 1
`;
const USER = { uid: 65_432, gid: 65_433 };

export interface Machine {
  readonly troupe: TroupeProcess;
  /** Contains the data directory, and belongs to Troupe's user. */
  readonly directory: string;
  /** The prefix that runs a command there as root. */
  readonly entering: readonly string[];
}

export async function startMachine(
  context: PlatformContext,
  { runtime, hasCgroupV2, isUnprivileged }: MachineKind,
): Promise<Machine> {
  const setUp = hasCgroupV2 && !isUnifiedMount(CGROUP_MOUNT) ? SWITCH_TO_V2 : '';
  const directory = mkdtempSync('/var/tmp/troupe-methods-');
  context.teardown(async () => rmSync(directory, { recursive: true, force: true }));
  const data = `${directory}/data`;
  if (runtime === 'containerd') {
    const machine = await startBareMachine(setUp);
    context.teardown(() => machine.stop());
    const troupe = await startTroupe(context, { runtime, data, as: { entering: machine.entering } });
    await importTestImage(troupe, directory);
    return { troupe, directory, entering: machine.entering };
  }
  const { engine, entering, stop } = await startTestEngine(undefined, {
    isolateMounts: true,
    isolateResolvers: true,
    setUp,
  });
  context.teardown(stop);
  if (engine.kind === 'absent') throw new Error(engine.reason);
  await ensureTestImage(new Docker(dockerOptions(engine.docker)));
  const env = { DOCKER_HOST: dockerHostOf(engine.docker), HOME: directory };
  const socket = new URL(env.DOCKER_HOST).pathname;
  if (isUnprivileged) for (const file of [directory, socket, dirname(socket)]) chownSync(file, USER.uid, USER.gid);
  const asUser = isUnprivileged ? ['setpriv', `--reuid=${USER.uid}`, `--regid=${USER.gid}`, '--clear-groups'] : [];
  const troupe = await startTroupe(context, { runtime, data, as: { entering: [...entering, ...asUser], env } });
  return { troupe, directory, entering };
}
