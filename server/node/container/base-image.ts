/** Provides the public image on which the node's image is built. */
import type { RegistryAuth } from '../../../node-agent/containers/container-runtime.js';
import type { DockerImages } from '../../../node-agent/containers/docker/images.js';
import { authsFor } from '../../../node-agent/pod/registry-auth.js';
import { parseImageReference } from '../../../schemas/kinds/pod/image-reference.js';

/** The version is that of the Node.js packages for Linux. */
export const BASE_IMAGE = 'node:24.21.0-bookworm-slim';
/** Of the tag's index for all architectures. From `repos/node/remote` in the repository docker-library/repo-info. */
export const BASE_IMAGE_DIGEST = 'sha256:0e0ff40c39bc087845bfb27465a0df4ea419520094bc35842ff83dd8cbe6f9b6';

export interface BaseImageSource {
  /** A repository that replaces Docker Hub's. */
  readonly mirror: string | undefined;
  /** The texts of Docker configuration files. */
  readonly logins: readonly string[];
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
  // The anonymous attempt comes last, so that an expired login does not block a public image.
  const auths: readonly (RegistryAuth | undefined)[] = [...authsFor(reference, [], logins), undefined];
  const causes = new Set<string>();
  for (const auth of auths) {
    try {
      return (await images.pull(reference, auth, onProgress)).id;
    } catch (error) {
      causes.add((error as Error).message);
    }
  }
  throw new Error(`failed to pull ${reference}: ${[...causes].join('; ')}`);
}
