/**
 * Keeps an image in use with a container that only sleeps. The container must run, because `docker system prune`
 * removes all others before it looks for unused images.
 */
import { labels, type Owner } from '../identity.js';
import { pauseElf } from '../pause-elf.js';
import { tarArchive } from '../tar-archive.js';
import type { Engine } from './engine.js';
import { removeForcibly } from './remove.js';

const PROGRAM = 'troupe-pause';

/** Idempotent. The holder shares the sandbox's PID namespace, so it exits with the sandbox, and is then removed. */
export async function holdImage(
  engine: Engine,
  { clusterId }: Owner,
  sandboxId: string,
  image: { readonly id: string; readonly name: string },
): Promise<void> {
  // Podman refuses to remove a sandbox on which another container depends.
  if (await engine.isPodman()) return;
  const name = `troupe-hold-${sandboxId.slice(0, 12)}-${image.id.slice(-12)}`;
  const found = await engine.find((docker) => docker.getContainer(name).inspect());
  if (found?.State.Running) return;
  if (found) await removeForcibly(engine, name);
  const holder = await engine.runLimited((docker) =>
    docker.createContainer({
      name,
      Image: image.name,
      Entrypoint: [`/${PROGRAM}`],
      User: '65535:65535',
      WorkingDir: '/',
      Healthcheck: { Test: ['NONE'] },
      NetworkDisabled: true,
      Labels: { [labels.cluster]: clusterId, [labels.type]: 'image' },
      HostConfig: {
        AutoRemove: true,
        PidMode: `container:${sandboxId}`,
        NetworkMode: 'none',
        CapDrop: ['ALL'],
        SecurityOpt: ['no-new-privileges'],
        LogConfig: { Type: 'none', Config: {} },
      },
    }),
  );
  try {
    const { Architecture }: { Architecture: string } = await engine.call((docker) => docker.info());
    const content = pauseElf(['aarch64', 'arm64'].includes(Architecture) ? 'aarch64' : 'x86_64');
    const archive = tarArchive([{ kind: 'file', name: PROGRAM, content, mode: 0o755 }]);
    await engine.call(() => holder.putArchive(archive, { path: '/' }));
    await engine.runLimited(() => holder.start());
  } catch (error) {
    await removeForcibly(engine, name);
    throw error;
  }
}
