/** Reads the files of a local image through a container that never runs, since the engine has no other way. */
import type { Readable } from 'node:stream';
import type { RuntimeError } from '../container-runtime.js';
import type { Engine } from './engine.js';
import { labels, type Owner } from '../identity.js';
import { removeForcibly } from './remove.js';

type Into = (archive: Readable) => Promise<void>;

export function readAllFiles(engine: Engine, owner: Owner, image: string, into: Into): Promise<void> {
  const name = `troupe-image-${image.replace(/^.*:/, '').slice(0, 24)}-${process.pid}`;
  return withContainer(engine, owner, image, name, async () =>
    into(await engine.read(`/containers/${name}/export`, {})),
  );
}

export function readDirectory(
  engine: Engine,
  owner: Owner,
  image: string,
  directory: string,
  reader: string,
  into: Into,
): Promise<void> {
  const name = `troupe-image-${reader}`;
  return withContainer(engine, owner, image, name, async () => {
    if (await engine.isPodman())
      return (await import('./podman-directory.js')).readMountedDirectory(engine, name, directory, into);
    // With the dot, the engine follows a symlink and archives the directory's content without its name.
    const query = { path: `${directory.replace(/(?<!\/)\/+$/, '')}/.` };
    const archive = await engine.read(`/containers/${name}/archive`, query).catch(async (error: RuntimeError) => {
      if (error.kind !== 'not-found') throw error;
      await engine.call((docker) => docker.getContainer(name).inspect()); // `docker container prune` may have removed it.
    });
    if (archive) await into(archive);
  });
}

/** A container left by an earlier attempt is replaced. Its label lets `troupe down` find it too. */
async function withContainer(
  engine: Engine,
  { clusterId }: Owner,
  image: string,
  name: string,
  work: () => Promise<void>,
): Promise<void> {
  if (await engine.find((docker) => docker.getContainer(name).inspect())) await removeForcibly(engine, name);
  const Labels = { [labels.cluster]: clusterId, [labels.type]: 'image' };
  await engine.urgent((docker) =>
    docker.createContainer({ name, Image: image, Cmd: ['none'], NetworkDisabled: true, Labels }),
  );
  try {
    await work();
  } finally {
    await removeForcibly(engine, name);
  }
}
