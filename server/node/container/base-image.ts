/** Provides the public image on which the node's image is built. */
import type { RegistryAuth } from '../../../node-agent/containers/container-runtime.js';
import type { DockerImages } from '../../../node-agent/containers/docker/images.js';
import type { FindLogins } from '../../../node-agent/containers/node-logins.js';
import { pullWithAnyAuth } from '../../../node-agent/pod/pull-attempts.js';
import { parseImageReference } from '../../../schemas/kinds/pod/image-reference.js';

/** The version is that of the packages for servers. Change it with the digest, which alone selects what is pulled. */
export const BASE_IMAGE = 'node:26.13.0-bookworm-slim';
/** The digest of the tag's multi-architecture index, from `repos/node/remote` in the repository docker-library/repo-info. */
export const BASE_IMAGE_DIGEST = 'sha256:add5c17c14752c54d2f3d519ec46a3815684d41c33f198bcb09fb998f7dcbf68';

export interface BaseImageSource {
  /** A repository that replaces Docker Hub's. */
  readonly mirror: string | undefined;
  readonly logins: FindLogins;
}

/**
 * Returns the image's ID. An image that the user has pulled or loaded under the tag is used as it is, unless a mirror
 * is set. Any other is pulled by its digest. Throws a one-line Error.
 */
export async function provideBaseImage(
  images: Pick<DockerImages, 'find' | 'pull'>,
  { mirror, logins }: BaseImageSource,
  onProgress: (text: string) => void,
): Promise<string> {
  const reference = `${mirror ?? 'docker.io/library/node'}@${BASE_IMAGE_DIGEST}`;
  if (mirror !== undefined && (mirror.lastIndexOf(':') > mirror.lastIndexOf('/') || !parseImageReference(reference)))
    throw new Error(
      'TROUPE_NODE_IMAGE_MIRROR must be a repository without a tag, such as registry.example.com/library/node',
    );
  const local = await images.find(mirror === undefined ? BASE_IMAGE : reference);
  if (local) return local.id;
  const pullImage = (name: string, auth: RegistryAuth | undefined) => images.pull(name, auth, onProgress);
  const request = { reference, secrets: [], silenceMs: undefined, isFinal: () => false };
  try {
    return (await pullWithAnyAuth({ pullImage, logins }, request)).image.id;
  } catch (error) {
    throw new Error(`failed to pull ${reference}: ${(error as Error).message}`, { cause: error });
  }
}
