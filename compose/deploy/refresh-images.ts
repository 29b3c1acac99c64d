/**
 * Does for the pods on this machine what Compose does before it replaces containers: pulls their images, so that a
 * wrong tag causes no downtime, and finds the pods whose tag now names another image.
 */
import type { Pod } from '../../schemas/meta/object.js';
import type { ImageFact } from '../convert/conversion.js';
import { ComposeError, type LoadedProject } from '../project.js';
import type { Docker, LocalImage } from './docker-command.js';
import type { Reporter } from './stack-error.js';
import { isTerminating, serviceOf } from './stack-objects.js';

export type PullPolicy = 'always' | 'missing' | 'never';

export interface RefreshInput {
  readonly loaded: LoadedProject;
  readonly built: ReadonlyMap<string, ImageFact>;
  /** The stack's pods on this machine's node. */
  readonly pods: readonly Pod[];
  /** Overrides each service's `pull_policy`. */
  readonly pull: PullPolicy | undefined;
}

/** Returns the services that must be recreated. Throws ComposeError if a pull fails. */
export async function refreshImages(
  { loaded, built, pods, pull }: RefreshInput,
  { docker, reporter }: { docker: Docker; reporter: Reporter },
): Promise<Set<string>> {
  const services = Object.entries(loaded.project.services).flatMap(([name, { image, pull_policy, platform }]) => {
    const own = pods.filter((pod) => serviceOf(pod) === name && !isTerminating(pod));
    const isRelevant = image !== undefined && !built.has(name) && (own.length > 0 || pull === 'always');
    return isRelevant ? [{ name, image, policy: pull ?? pull_policy, platform, own }] : [];
  });
  const local = new Map<string, LocalImage | undefined>();
  try {
    const images = new Set(services.map(({ image }) => image));
    await Promise.all([...images].map(async (image) => local.set(image, await docker.inspect(image))));
  } catch (error) {
    if (pull === 'always') throw error;
    // The user may not have access to Docker. The node pulls missing images itself.
    return new Set();
  }
  const pulled = new Set<string>();
  for (const { name, image, policy, platform, own } of services) {
    const isNew = !local.get(image) && own.some((pod) => pod.spec.containers[0]?.image !== image);
    if (policy === 'never' || pulled.has(image) || (policy !== 'always' && !isNew)) continue;
    reporter.progress(`${name}: pulling ${image}`);
    if (!(await docker.run({ args: ['pull', ...(platform ? [`--platform=${platform}`] : []), '--', image] })))
      throw new ComposeError(
        `failed to pull ${image}, so nothing was changed: correct the image, or pass --pull never if only the node can pull it`,
        loaded.locate(['services', name, 'image']),
      );
    pulled.add(image);
    local.set(image, await docker.inspect(image));
  }
  const stale = services.filter(({ image, own }) => own.some((pod) => isStale(pod, image, local.get(image))));
  return new Set(stale.map(({ name }) => name));
}

function isStale({ spec, status }: Pod, image: string, local: LocalImage | undefined): boolean {
  const running = status?.containerStatuses?.[0]?.imageID;
  if (!local || !running || spec.containers[0]?.image !== image) return false;
  return ![local.id, ...local.repoDigests].includes(running);
}
