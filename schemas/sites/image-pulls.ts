/**
 * How a node in a site pulls new images before an old pod stops. All state is on that pod: a workload controller
 * requests the images, the agent reports a condition, and the pull slot controller limits concurrent pulls. Pure.
 */
import type { Container, Pod, PodSpec } from '../meta/object.js';

/** The feature that a node declares while it is in a site. Pods on other nodes never wait for images. */
export const PRE_PULL_FEATURE = 'ImagePrePull';
/** Holds an `ImageRequest` as JSON. */
export const REQUEST_ANNOTATION = 'troupe.dev/next-images';
/** Present while the agent may pull for the pod. */
export const SLOT_ANNOTATION = 'troupe.dev/image-pull-slot';
export const PULLED_CONDITION = 'troupe.dev/ImagesPulled';

export type PullReason = 'WaitingForSlot' | 'Pulling' | 'PullFailed' | 'Pulled';

export type WantedImage = Pick<Container, 'imagePullPolicy'> & { readonly image: string };

export interface ImageRequest {
  readonly images: readonly WantedImage[];
  /** The names of image pull secrets in the pod's namespace. */
  readonly secrets: readonly string[];
  /** Identifies the template for which the request was made. */
  readonly template: string;
}

/** Returns the distinct images of the containers and image volumes, except those that are never pulled. */
export function pullableImages({
  initContainers = [],
  containers = [],
  volumes = [],
}: Partial<PodSpec>): WantedImage[] {
  const ofVolumes = volumes.map(({ image }) => ({ image: image?.reference, imagePullPolicy: image?.pullPolicy }));
  const images = new Map<string, WantedImage>();
  for (const { image, imagePullPolicy } of [...initContainers, ...containers, ...ofVolumes])
    if (image && imagePullPolicy !== 'Never' && images.get(image)?.imagePullPolicy !== 'Always')
      images.set(image, { image, imagePullPolicy });
  return [...images.values()];
}

/** Returns undefined if the annotation is absent or malformed. Anyone who may patch the pod can write it. */
export function imageRequestOf({ metadata }: Pick<Pod, 'metadata'>): ImageRequest | undefined {
  const text = metadata.annotations?.[REQUEST_ANNOTATION];
  if (text === undefined) return undefined;
  try {
    const { images, secrets, template } = JSON.parse(text) as ImageRequest;
    const texts: readonly unknown[] = [template, ...images.map(({ image }) => image), ...secrets.values()];
    return texts.every((each) => typeof each === 'string') ? { images, secrets, template } : undefined;
  } catch {
    return undefined;
  }
}

export const imageList = (images: readonly WantedImage[]): string => images.map(({ image }) => image).join(', ');

/** The message of the true condition. Controllers compare it, so that the answer to an earlier request does not count. */
export const pulledMessage = (images: readonly WantedImage[]): string => `The node has ${imageList(images)}`;
