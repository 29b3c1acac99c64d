/** Looks up, pulls, lists and removes images in Docker's store. */
import type { ImageInspectInfo } from 'dockerode';
import type { Clock } from '../../../runtime/process/clock.js';
import { type ImageInfo, type RegistryAuth, RuntimeError } from '../container-runtime.js';
import {
  formatImageReference,
  type ImageReference,
  parseImageReference,
} from '../../../schemas/kinds/pod/image-reference.js';
import { type HealthConfig, healthcheckOf } from '../image-healthcheck.js';
import { PULL_SILENCE_MS, pullErrorOf, stalledPullError } from '../pull-error.js';
import { dockerServerOf } from '../registry-pattern.js';
import { asRuntimeError, type Engine, messageOf } from './engine.js';
import { hasPlatform } from './image-platform.js';
import { jsonLines } from './json-lines.js';
import { type PullProgress, PullWatch } from './pull-watch.js';

interface PullLine extends PullProgress {
  readonly errorDetail?: { readonly message?: string };
  /** Deprecated since API version 1.48. */
  readonly error?: string;
}

interface PullOptions {
  readonly auth: RegistryAuth | undefined;
  readonly onProgress: ((text: string) => void) | undefined;
  readonly silenceMs: number;
  readonly platform: string | undefined;
}

const listOf = (value: string | readonly string[] | null | undefined) =>
  typeof value === 'string' ? [value] : [...(value ?? [])];

function infoOf(found: ImageInspectInfo, health = (found.Config ?? {}) as HealthConfig): ImageInfo {
  const healthcheck = healthcheckOf(health);
  return {
    id: found.Id,
    repoDigests: found.RepoDigests ?? [],
    sizeBytes: found.Size,
    user: found.Config?.User ?? '',
    env: found.Config?.Env ?? [],
    workingDir: found.Config?.WorkingDir ?? '',
    entrypoint: listOf(found.Config?.Entrypoint),
    command: listOf(found.Config?.Cmd),
    ...(healthcheck && { healthcheck }),
    ...(found.Config?.Volumes && { volumes: Object.keys(found.Config.Volumes) }),
  };
}

/**
 * The address is the image's registry. The containerd store withholds a login whose address is a pattern, and in Docker
 * 24 also one without an address.
 */
function authOf(auth: RegistryAuth | undefined, domain: string) {
  if (!auth) return undefined;
  const { username, password, identityToken } = auth;
  return {
    serveraddress: dockerServerOf(domain),
    ...(username === undefined ? {} : { username }),
    ...(password === undefined ? {} : { password }),
    ...(identityToken === undefined ? {} : { identitytoken: identityToken }),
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

  /** Podman stores an image that was built or loaded without a registry as `localhost/NAME`, and prefers that one. */
  async find(text: string, platform?: string): Promise<ImageInfo | undefined> {
    const isShort =
      parseImageReference(text)?.domain === 'docker.io' && !/^(sha256:|(index\.)?docker\.io\/)/.test(text);
    const local =
      isShort && (await this.engine.isPodman()) ? await this.findExactly(`localhost/${text}`, platform) : undefined;
    return local ?? this.findExactly(text, platform);
  }

  private async findExactly(text: string, platform?: string): Promise<ImageInfo | undefined> {
    // Use the full name, because Docker would also match a short one as a prefix of an image ID.
    const reference = parseImageReference(text);
    const name = reference && !text.startsWith('sha256:') ? formatImageReference(reference) : text;
    const found = await this.engine.find((docker) => docker.getImage(name).inspect());
    if (!found) return undefined;
    const info = await this.describe(found);
    const isSuitable = platform === undefined || (await hasPlatform(this.engine, found, platform));
    return isSuitable ? info : { ...info, lacksPlatform: true };
  }

  private async describe(found: ImageInspectInfo): Promise<ImageInfo> {
    if (!(await this.engine.isPodman())) return infoOf(found);
    // Only Podman's own API reports an image's HEALTHCHECK.
    const { queryLibpod } = await import('./podman.js');
    return infoOf(found, await queryLibpod<HealthConfig>(this.engine, `/images/${found.Id}/json`));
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
    platform?: string,
  ): Promise<ImageInfo> {
    const key = JSON.stringify([text, auth, platform]);
    const running = this.pulling.get(key);
    if (running) return running;
    const pull = this.pullOnce(text, { auth, onProgress, silenceMs, platform }).finally(() => this.pulling.delete(key));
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

  /** Untagged parent images are kept, because they may belong to a user's build. */
  async remove(name: string): Promise<void> {
    await this.engine.find((docker) => docker.getImage(name).remove({ force: false, noprune: true }));
  }

  private async pullOnce(text: string, options: PullOptions) {
    const reference = parseImageReference(text);
    if (!reference) throw new RuntimeError('invalid', `couldn't parse image name "${text}": invalid reference format`);
    if (reference.digest) await this.confirmAccess(reference, options.auth);
    await this.download(reference, options);
    const image = await this.findExactly(text, options.platform);
    if (!image) throw new RuntimeError('pull-failed', `image ${text} was not found in Docker after it was pulled`);
    return image;
  }

  /**
   * The classic store pulls a digest that it has from its own cache, with any login or none. A pod would thus get another
   * pod's private image. In the containerd store, which asks the registry, the digest is the image's ID.
   */
  private async confirmAccess({ domain, path, digest }: ImageReference, auth: RegistryAuth | undefined): Promise<void> {
    const name = `${domain}/${path}@${digest}`;
    const present = await this.findExactly(name);
    if (!present || present.id === digest || (await this.engine.isPodman())) return;
    await this.engine
      .call((docker) => docker.getImage(name).distribution({ authconfig: authOf(auth, domain) }))
      .catch((error: RuntimeError) => {
        throw error.kind === 'unavailable' || error.kind === 'timeout' ? error : pullErrorOf(error.message);
      });
  }

  private async download(
    { domain, path, tag, digest }: ImageReference,
    { auth, onProgress, silenceMs, platform }: PullOptions,
  ) {
    const stopped = new AbortController();
    const watched = this.watch.begin(() => stopped.abort(), silenceMs);
    try {
      const options = { fromImage: `${domain}/${path}`, tag: digest ?? tag, ...(platform && { platform }) };
      // The response begins with its first line, which a queued pull may send late. The watch sets the deadline.
      const stream = await this.engine.call(
        (docker) => docker.createImage(authOf(auth, domain) ?? {}, { ...options, abortSignal: stopped.signal }),
        'invalid',
        Number.POSITIVE_INFINITY,
      );
      for await (const line of jsonLines<PullLine>(stream)) {
        watched.onProgress(line);
        const failure = line.errorDetail?.message || line.error;
        if (failure) throw pullErrorOf(failure);
        if (line.status) onProgress?.(line.id ? `${line.id}: ${line.status}` : line.status);
      }
    } catch (error) {
      if (stopped.signal.aborted) throw stalledPullError(path, silenceMs);
      const failure = asRuntimeError(error);
      throw failure.kind === 'invalid' || failure.kind === 'not-found' ? pullErrorOf(messageOf(error)) : failure;
    } finally {
      watched.stop();
    }
  }
}
