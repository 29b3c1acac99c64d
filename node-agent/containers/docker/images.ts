/** Looks up, pulls, lists and removes images in Docker's store. */
import type { Readable } from 'node:stream';
import type { ImageInspectInfo } from 'dockerode';
import type { Clock } from '../../../runtime/process/clock.js';
import { type ImageInfo, type RegistryAuth, RuntimeError } from '../container-runtime.js';
import { formatImageReference, type ImageReference, parseImageReference } from '../image-reference.js';
import { asRuntimeError, type Engine, messageOf } from './engine.js';
import { jsonLines } from './json-lines.js';
import { PULL_SILENCE_MS, type PullProgress, PullWatch } from './pull-watch.js';

const listOf = (value: string | readonly string[] | null | undefined) =>
  typeof value === 'string' ? [value] : [...(value ?? [])];

function infoOf(found: ImageInspectInfo): ImageInfo {
  return {
    id: found.Id,
    repoDigests: found.RepoDigests ?? [],
    sizeBytes: found.Size,
    user: found.Config?.User ?? '',
    env: found.Config?.Env ?? [],
    workingDir: found.Config?.WorkingDir ?? '',
    entrypoint: listOf(found.Config?.Entrypoint),
    command: listOf(found.Config?.Cmd),
  };
}

/** Classifies a pull error. Registries deliberately blur the difference between a missing and a private repository. */
export function pullErrorOf(message: string): RuntimeError {
  if (/repository does not exist|not found|manifest unknown|name unknown|no such image/i.test(message)) {
    return new RuntimeError('image-not-found', message);
  }
  if (/unauthorized|authentication required|no basic auth|denied|forbidden|incorrect username/i.test(message)) {
    return new RuntimeError('unauthorized', message);
  }
  return new RuntimeError('pull-failed', message);
}

function authOf(auth: RegistryAuth | undefined) {
  if (!auth) return undefined;
  const { username, password, identityToken, serverAddress } = auth;
  return {
    ...(username === undefined ? {} : { username }),
    ...(password === undefined ? {} : { password }),
    ...(identityToken === undefined ? {} : { identitytoken: identityToken }),
    ...(serverAddress === undefined ? {} : { serveraddress: serverAddress }),
  };
}

export class DockerImages {
  private readonly pulling = new Map<string, Promise<ImageInfo>>();
  private readonly watch: PullWatch;

  constructor(
    private readonly engine: Engine,
    clock: Clock,
  ) {
    this.watch = new PullWatch(clock);
  }

  async find(text: string): Promise<ImageInfo | undefined> {
    // Use the full name, because Docker would also match a short one as a prefix of an image ID.
    const reference = parseImageReference(text);
    const name = reference && !text.startsWith('sha256:') ? formatImageReference(reference) : text;
    const found = await this.engine.find((docker) => docker.getImage(name).inspect());
    return found && infoOf(found);
  }

  /**
   * Concurrent pulls of one image with the same credentials are merged. Throws `image-not-found`, `unauthorized`,
   * `pull-failed`, `timeout` or `invalid`.
   */
  pull(
    text: string,
    auth: RegistryAuth | undefined,
    onProgress?: (text: string) => void,
    silenceMs = PULL_SILENCE_MS,
  ): Promise<ImageInfo> {
    const key = JSON.stringify([text, auth]);
    const running = this.pulling.get(key);
    if (running) return running;
    const pull = this.pullOnce(text, auth, silenceMs, onProgress).finally(() => this.pulling.delete(key));
    this.pulling.set(key, pull);
    return pull;
  }

  async list(): Promise<{ id: string; names: readonly string[]; sizeBytes: number }[]> {
    const images = await this.engine.call((docker) => docker.listImages());
    return images.map(({ Id, RepoTags, RepoDigests, Size }) => ({
      id: Id,
      names: [...(RepoDigests ?? []), ...(RepoTags ?? [])].filter((name) => !name.startsWith('<none>')),
      sizeBytes: Size,
    }));
  }

  /**
   * Exports a container that never runs, since the engine has no other way to read an image's files. A container left
   * by an earlier attempt is replaced.
   */
  async unpack(id: string, into: (archive: Readable) => Promise<void>): Promise<void> {
    const name = `troupe-image-${id.replace(/^.*:/, '').slice(0, 24)}-${process.pid}`;
    const remove = () => this.engine.find((docker) => docker.getContainer(name).remove({ force: true }));
    await remove();
    const options = { name, Image: id, Cmd: ['none'], NetworkDisabled: true };
    await this.engine.runLimited((docker) => docker.createContainer(options));
    try {
      await into(await this.engine.read(`/containers/${name}/export`, {}));
    } finally {
      await remove();
    }
  }

  /** Untagged parent images are kept, because they may belong to a user's build. */
  async remove(name: string): Promise<void> {
    await this.engine.find((docker) => docker.getImage(name).remove({ force: false, noprune: true }));
  }

  private async pullOnce(
    text: string,
    auth: RegistryAuth | undefined,
    silenceMs: number,
    onProgress?: (text: string) => void,
  ) {
    const reference = parseImageReference(text);
    if (!reference) throw new RuntimeError('invalid', `couldn't parse image name "${text}": invalid reference format`);
    await this.download(reference, auth, silenceMs, onProgress);
    const image = await this.find(text);
    if (!image) throw new RuntimeError('pull-failed', `image ${text} was not found in Docker after it was pulled`);
    return image;
  }

  private async download(
    { domain, path, tag, digest }: ImageReference,
    auth: RegistryAuth | undefined,
    silenceMs: number,
    onProgress?: (text: string) => void,
  ) {
    const stopped = new AbortController();
    const watched = this.watch.begin(() => stopped.abort(), silenceMs);
    try {
      const options = { fromImage: `${domain}/${path}`, tag: digest ?? tag };
      const stream = await this.engine.call((docker) =>
        docker.createImage(authOf(auth) ?? {}, { ...options, abortSignal: stopped.signal }),
      );
      for await (const line of jsonLines<PullProgress & { readonly error?: string }>(stream)) {
        watched.onProgress(line);
        if (line.error) throw pullErrorOf(line.error);
        if (line.status) onProgress?.(line.id ? `${line.id}: ${line.status}` : line.status);
      }
    } catch (error) {
      if (stopped.signal.aborted)
        throw new RuntimeError('timeout', `pull of ${path} made no progress for ${silenceMs / 1000} s`);
      const failure = asRuntimeError(error);
      throw failure.kind === 'invalid' || failure.kind === 'not-found' ? pullErrorOf(messageOf(error)) : failure;
    } finally {
      watched.stop();
    }
  }
}
