/** Looks up, pulls, lists and removes the images of a CRI runtime. */
import type { Clock } from '../../runtime/process/clock.js';
import { formatImageReference, parseImageReference } from '../../schemas/kinds/pod/image-reference.js';
import { type ImageInfo, type RegistryAuth, RuntimeError } from '../containers/container-runtime.js';
import { type HealthConfig, healthcheckOf } from '../containers/image-healthcheck.js';
import { pullErrorOf, stalledPullError } from '../containers/pull-error.js';
import { type CriClient, isKind } from './cri-client.js';
import { DownloadWatch } from './download-watch.js';
import type { Image } from './messages.js';
import { cri, readContent } from './methods.js';
import { parseInfo } from './runtime-facts.js';

interface ImageConfig extends HealthConfig {
  readonly User?: string;
  readonly Env?: readonly string[] | null;
  readonly WorkingDir?: string;
  readonly Entrypoint?: readonly string[] | null;
  readonly Cmd?: readonly string[] | null;
  readonly Volumes?: Readonly<Record<string, unknown>> | null;
}

/** For a runtime that does not end a stalled pull itself, such as CRI-O without `pull_progress_timeout`. */
const PULL_MS = 6 * 3_600_000;
const CONFIG_BYTES_MAX = 1024 ** 2;
const CONFIGS_MAX = 200;

const isId = (text: string): boolean => /^(sha256:)?[\da-f]{64}$/.test(text);

/** Uses the full name, because a runtime would also match a short one as a prefix of an image ID. */
function fullNameOf(text: string): string {
  const reference = isId(text) ? undefined : parseImageReference(text);
  return reference ? formatImageReference(reference) : text;
}

function infoOf({ id = '', repoDigests = [], sizeBytes = 0, uid, username }: Image, config: ImageConfig): ImageInfo {
  const healthcheck = healthcheckOf(config);
  return {
    id,
    repoDigests,
    sizeBytes,
    user: config.User ?? (uid ? String(uid.value ?? 0) : (username ?? '')),
    env: config.Env ?? [],
    workingDir: config.WorkingDir ?? '',
    entrypoint: config.Entrypoint ?? [],
    command: config.Cmd ?? [],
    ...(healthcheck && { healthcheck }),
    ...(config.Volumes && { volumes: Object.keys(config.Volumes) }),
  };
}

/**
 * The server's address is left out: containerd would withhold a login for `index.docker.io` from the registry. It also
 * ignores an identity token that comes with a user name, which `az acr login` stores.
 */
const authOf = ({ username, password, identityToken }: RegistryAuth) =>
  identityToken && !password ? { identityToken } : { username, password, identityToken };

export class CriImages {
  readonly #pulling = new Map<string, Promise<ImageInfo>>();
  /** By image ID. */
  readonly #configs = new Map<string, ImageConfig>();
  readonly #downloads: DownloadWatch;

  constructor(
    private readonly client: CriClient,
    clock: Clock,
  ) {
    this.#downloads = new DownloadWatch(client, clock);
  }

  async find(text: string): Promise<ImageInfo | undefined> {
    const image = await this.#status(text);
    return image && infoOf(image, await this.#configOf(image.id!));
  }

  /** Throws `image-not-found`. */
  async idOf(text: string): Promise<string> {
    const id = isId(text) ? text : (await this.#status(text))?.id;
    if (id === undefined) throw new RuntimeError('image-not-found', `no such image: ${text}`);
    return id;
  }

  async #status(text: string): Promise<Image | undefined> {
    return (await this.client.find(cri.imageStatus, { image: { image: fullNameOf(text) } }))?.image;
  }

  /** The verbose status lacks the HEALTHCHECK, so containerd is asked for the configuration itself. */
  async #configOf(id: string): Promise<ImageConfig> {
    const known = this.#configs.get(id);
    if (known) return known;
    const blocks: Buffer[] = [];
    const collect = ({ data }: { readonly data?: Buffer | undefined }) => void (data && blocks.push(data));
    await this.client.listen(readContent, { digest: id, sizeBytes: CONFIG_BYTES_MAX }, collect).catch(() => {});
    const config =
      parseInfo<{ config: ImageConfig }>(Buffer.concat(blocks).toString()).config ?? (await this.#verboseConfigOf(id));
    if (this.#configs.size >= CONFIGS_MAX) this.#configs.clear();
    this.#configs.set(id, config);
    return config;
  }

  async #verboseConfigOf(id: string): Promise<ImageConfig> {
    const { info } = await this.client.call(cri.imageStatus, { image: { image: id }, verbose: true });
    return parseInfo<{ imageSpec: { config?: ImageConfig } }>(info?.['info']).imageSpec?.config ?? {};
  }

  /** Concurrent pulls of one image with the same credentials are merged. `silenceMs` turns on the download watch. */
  pull(text: string, auth: RegistryAuth | undefined, silenceMs?: number): Promise<ImageInfo> {
    const key = JSON.stringify([text, auth]);
    const pull =
      this.#pulling.get(key) ?? this.#pullOnce(text, auth, silenceMs).finally(() => this.#pulling.delete(key));
    this.#pulling.set(key, pull);
    return pull;
  }

  async #pullOnce(text: string, auth: RegistryAuth | undefined, silenceMs?: number): Promise<ImageInfo> {
    if (!parseImageReference(text))
      throw new RuntimeError('invalid', `couldn't parse image name "${text}": invalid reference format`);
    const request = { image: { image: fullNameOf(text) }, auth: auth && authOf(auth) };
    const ended = new AbortController();
    if (silenceMs !== undefined)
      void this.#downloads
        .waitForStall(text, silenceMs, ended.signal)
        .then((waitedMs) => waitedMs && ended.abort(stalledPullError(text, waitedMs)));
    const { id = text } = await this.client
      .call(cri.pullImage, request, { deadlineMs: PULL_MS, signal: ended.signal })
      .catch((error: Error) => {
        ended.signal.throwIfAborted();
        throw isKind(error, 'unavailable') ? error : pullErrorOf(error.message);
      })
      .finally(() => ended.abort());
    const image = await this.find(id);
    if (!image) throw new RuntimeError('pull-failed', `image ${text} was not found after it was pulled`);
    return image;
  }

  async list(): Promise<{ id: string; names: readonly string[]; sizeBytes: number }[]> {
    const { images = [] } = await this.client.call(cri.listImages, {});
    return images.map(({ id = '', repoDigests = [], repoTags = [], sizeBytes = 0 }) => ({
      id,
      names: [...repoDigests, ...repoTags],
      sizeBytes,
    }));
  }

  /** The runtime would also remove an image that is in use, even by another cluster. */
  async remove(name: string): Promise<void> {
    const { id, repoDigests = [] } = (await this.#status(name)) ?? {};
    if (id === undefined) return;
    const { items = [] } = await this.client.call(cri.listContainers, {});
    const user = items.find(({ imageId, imageRef = '' }) => imageId === id || [id, ...repoDigests].includes(imageRef));
    if (user) throw new RuntimeError('invalid', `image ${name} is used by container ${user.id}`);
    await this.client.find(cri.removeImage, { image: { image: id } });
  }
}
