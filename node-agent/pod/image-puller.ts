/**
 * Ensures that a container's image is present according to its pull policy, with the kubelet's events, reasons and
 * backoff.
 */
import { pullPolicyOf } from '../../schemas/kinds/pod/pod-image-pull-policy.js';
import type { Container, Pod } from '../../schemas/meta/object.js';
import type { WantedImage } from '../../schemas/sites/image-pulls.js';
import { type ContainerState, type ImageInfo, RuntimeError } from '../containers/container-runtime.js';
import { validateImageReference } from '../../schemas/kinds/pod/image-reference.js';
import { agentLimits } from '../agent-limits.js';
import { isRegistryUnreachable } from '../offline/registry-errors.js';
import { goDuration } from '../../schemas/go/format-duration.js';
import { grantAccess, hashOf, secretsOf } from './image-access.js';
import type { ConfigSource, PodServices } from './pod-services.js';
import { pullWithAnyAuth } from './pull-attempts.js';
import type { RestartBackOff } from './restart-back-off.js';
import { findPausedStatus } from './pod-pause.js';
import { runtimeLabels } from './runtime-labels.js';
import { StartError } from './start-error.js';
import { platformOf } from '../../schemas/stacks/pod-settings.js';
import { isSpare } from '../../schemas/kinds/pod/spares.js';

/** After a failed pull, the status shows ErrImagePull for this long and then ImagePullBackOff. */
const ERR_IMAGE_PULL_MS = 2_000;
/**
 * How long a pull in a site may report no progress. Docker reports it only after each 512 kB of a large layer, and
 * downloads three layers at once, which takes 13 minutes at 16 kbit/s.
 */
const SITE_PULL_SILENCE_MS = 900_000;

export type ImageServices = Omit<PodServices, 'config'> & { readonly config: Pick<ConfigSource, 'secret'> };

/**
 * Throws StartError (InvalidImageName, ErrImagePull, ImagePullBackOff, ErrImageNeverPull), RuntimeError `unavailable`.
 */
export async function ensureImage(
  services: ImageServices,
  pod: Pod,
  container: Container,
  backoff: RestartBackOff,
  previous?: ContainerState,
): Promise<ImageInfo> {
  const reference = container.image ?? '';
  const policy = container.imagePullPolicy ?? pullPolicyOf(reference);
  const event = (type: 'Normal' | 'Warning', reason: string, message: string) =>
    services.event(pod, type, reason, message, container.name);
  const invalid = validateImageReference(reference);
  if (invalid !== undefined) {
    const quoted = JSON.stringify(reference);
    const message = `Failed to apply default image tag ${quoted}: couldn't parse image name ${quoted}: ${invalid}`;
    event('Warning', 'InspectFailed', message);
    throw new StartError('InvalidImageName', message, agentLimits.backOffMs);
  }
  const present = await services.runtime.image(reference, platformOf(pod, container));
  const mustPull = policy === 'Always' || (present?.lacksPlatform && policy !== 'Never');
  if (present && !mustPull && (await grantAccess(services, pod, reference, present))) {
    event(
      'Normal',
      'Pulled',
      `Container image "${reference}" already present on machine and can be accessed by the pod`,
    );
    return present;
  }
  if (policy === 'Never') {
    const untagged = present ? undefined : await findUntagged(services, pod, reference, previous);
    if (untagged) return untagged;
    const message = `Container image "${reference}" is not present with pull policy of Never`;
    event('Warning', 'ErrImageNeverPull', message);
    throw new StartError('ErrImageNeverPull', message, agentLimits.backOffMs);
  }
  const key = `image ${reference}`;
  waitForBackoff(services, key, reference, backoff, event);
  const hint = present && policy === 'Always' ? LOCAL_IMAGE_HINT : '';
  // A pod that already ran this very image has proved that it may use it.
  const cached =
    present && hasRun(pod, container, previous, present) && services.allowsCachedImages?.() ? present : undefined;
  const { image, by } = await pull(services, pod, container, key, backoff, event, hint, cached);
  if (image !== cached) await services.recordPull(reference, image.id, present?.id, by);
  if (by !== undefined) await grantAccess(services, pod, reference, image);
  return image;
}

/**
 * `docker image prune --all` keeps an image that is in use, but only one of its tags. Its ID is known from the previous
 * container, or from the tag, which for an image that a stack has built is the start of the ID.
 */
async function findUntagged(
  services: ImageServices,
  pod: Pod,
  reference: string,
  previous: ContainerState | undefined,
): Promise<ImageInfo | undefined> {
  const digits = /:([0-9a-f]{12})$/.exec(reference)?.[1];
  const id = previous?.labels[runtimeLabels.image] === reference ? previous.imageId : digits && `sha256:${digits}`;
  if (!id) return undefined;
  const image = await services.runtime.image(id);
  return image?.id.startsWith(id) && (await grantAccess(services, pod, id, image)) ? image : undefined;
}

/** A pause may have removed the previous container, and after a reboot only its saved status is left. */
function hasRun(pod: Pod, { name }: Container, previous: ContainerState | undefined, image: ImageInfo): boolean {
  if (previous) return previous.imageId === image.id;
  if (isSpare(pod.metadata)) return pod.spec.ephemeralContainers?.some((one) => one.name === name) !== true; // Its primary has.
  const imageID = findPausedStatus(pod, name)?.imageID;
  return imageID !== undefined && [image.id, ...image.repoDigests].includes(imageID);
}

/** Whether `ensureImage` would have to contact the registry. */
export async function needsPull(services: ImageServices, pod: Pod, wanted: WantedImage): Promise<boolean> {
  const { image, imagePullPolicy = pullPolicyOf(image) } = wanted;
  const present = imagePullPolicy === 'Always' ? undefined : await services.runtime.image(image);
  return !present || !(await grantAccess(services, pod, image, present));
}

/**
 * A hint for users who built an image locally with the tag `latest` or no tag, for which the pull policy defaults to
 * Always.
 */
const LOCAL_IMAGE_HINT = ' (an image with this name exists on the node: set imagePullPolicy to IfNotPresent to use it)';

type RecordEvent = (type: 'Normal' | 'Warning', reason: string, message: string) => void;

/** The last pull error per pod and image, for the backoff message. */
const lastErrors = new WeakMap<RestartBackOff, Map<string, string>>();

function waitForBackoff(
  services: ImageServices,
  key: string,
  reference: string,
  backoff: RestartBackOff,
  event: RecordEvent,
): void {
  const nowMs = services.clock.monotonic();
  const wait = backoff.waitSinceUpdate(key, nowMs);
  if (!wait) return;
  const message = `Back-off pulling image "${reference}"`;
  event('Normal', 'BackOff', message);
  const problem = lastErrors.get(backoff)?.get(key);
  throw new StartError(
    'ImagePullBackOff',
    problem ? `${message}: ErrImagePull: ${problem}` : message,
    wait.untilMs - nowMs,
  );
}

async function pull(
  services: ImageServices,
  pod: Pod,
  container: Container,
  key: string,
  backoff: RestartBackOff,
  event: RecordEvent,
  hint: string,
  cached: ImageInfo | undefined,
): Promise<Pulled> {
  const reference = container.image ?? '';
  event('Normal', 'Pulling', `Pulling image "${reference}"`);
  const startedMs = services.clock.monotonic();
  try {
    const pulled = await download(services, pod, container, cached !== undefined);
    const { image } = pulled;
    const took = goDuration(services.clock.monotonic() - startedMs);
    event(
      'Normal',
      'Pulled',
      `Successfully pulled image "${reference}" in ${took} (${took} including waiting). Image size: ${image.sizeBytes} bytes.`,
    );
    backoff.reset(key);
    return pulled;
  } catch (error) {
    if (error instanceof RuntimeError && error.kind === 'unavailable') throw error;
    if (cached && isRegistryUnreachable((error as Error).cause)) {
      const cause = (error as Error).message;
      event(
        'Warning',
        'UsedCachedImage',
        `Using image "${reference}" on the node, as the registry is unreachable: ${cause}`,
      );
      return { image: cached, by: undefined };
    }
    const message = (error as Error).message + hint;
    event('Warning', 'Failed', `Failed to pull image "${reference}": ${message}`);
    const nowMs = services.clock.monotonic();
    backoff.next(key, nowMs, nowMs);
    const errors = lastErrors.get(backoff) ?? new Map<string, string>();
    lastErrors.set(backoff, errors.set(key, message));
    throw new StartError('ErrImagePull', message, ERR_IMAGE_PULL_MS);
  }
}

interface Pulled {
  readonly image: ImageInfo;
  /** The hash of the pod's credentials, if they were used. */
  readonly by: string | undefined;
}

async function download(services: ImageServices, pod: Pod, container: Container, hasCached: boolean): Promise<Pulled> {
  const [reference, platform] = [container.image ?? '', platformOf(pod, container)];
  const secrets = await secretsOf(services, pod, (missing) => {
    const reason = 'Unable to retrieve some image pull secrets';
    const message = `${reason} (${missing.join(', ')}); attempting to pull the image may not succeed.`;
    services.event(pod, 'Warning', 'FailedToRetrieveImagePullSecret', message);
  });
  const silenceMs = services.isInSite?.() ? SITE_PULL_SILENCE_MS : undefined;
  // A container that can restart from its local image must not wait for one timeout per credential.
  const isFinal = (error: unknown) => hasCached && isRegistryUnreachable(error);
  const { image, podAuth } = await pullWithAnyAuth(services.runtime, {
    reference,
    secrets,
    silenceMs,
    platform,
    isFinal,
  });
  return { image, by: podAuth && hashOf(podAuth) };
}
