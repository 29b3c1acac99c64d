/** Finds out whether Docker has an image for a platform such as `linux/amd64` or `linux/arm/v6`. */
import type { ImageInspectInfo } from 'dockerode';
import type { Engine } from './engine.js';

interface Platform {
  readonly architecture: string;
  readonly variant?: string | undefined;
}

interface ListedImage {
  readonly Id: string;
  readonly Manifests?: readonly { readonly Available: boolean; readonly ImageData?: { readonly Platform: Platform } }[];
}

/** Many images name no variant. */
function matches(wanted: string, { architecture, variant }: Platform): boolean {
  const [, wantedArchitecture, wantedVariant = variant] = wanted.split('/');
  return architecture === wantedArchitecture && (!variant || variant === wantedVariant);
}

/** The containerd store holds several platforms under one name, and an inspection shows only the machine's own. */
export async function hasPlatform(engine: Engine, image: ImageInspectInfo, wanted: string): Promise<boolean> {
  if (matches(wanted, { architecture: image.Architecture, variant: image.Variant })) return true;
  const listed: readonly ListedImage[] = await engine.call((docker) =>
    docker.listImages({ manifests: true } as object),
  );
  const { Manifests = [] } = listed.find(({ Id }) => Id === image.Id) ?? {};
  return Manifests.some(({ Available, ImageData }) => Available && ImageData && matches(wanted, ImageData.Platform));
}
