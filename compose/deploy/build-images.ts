/** Builds the services' images, and tags each with its ID, so that a pod's template changes when its image does. */
import type { ClusterFacts, ImageFact } from '../convert/conversion.js';
import { ComposeError, type LoadedProject } from '../project.js';
import { buildCall, imageNameOf, SERVICE_CONTEXT } from './build-call.js';
import type { Docker } from './docker-command.js';
import type { Reporter } from './stack-error.js';

export interface BuildOptions {
  /** If false, the images of earlier builds are used. */
  readonly build: boolean;
  /** The images go to a registry, so that any node can run them. */
  readonly push: boolean;
  /** Nothing is built or tagged. */
  readonly dryRun: boolean;
}

const ID_LENGTH = 12;

/**
 * Returns the image of each service that has a `build` or names a built image. Builds run one after another: images
 * may be based on each other, and concurrent builds of the same steps yield IDs that the cache does not reproduce.
 */
export async function buildImages(
  loaded: LoadedProject,
  { localNode }: ClusterFacts,
  options: BuildOptions,
  { docker, reporter }: { docker: Docker; reporter: Reporter },
): Promise<Map<string, ImageFact>> {
  const { services } = loaded.project;
  const node = options.push ? undefined : localNode;
  const calls = buildOrder(loaded).map((name) => ({ name, call: buildCall(loaded, name) }));
  const refuse = (name: string, reason: string) =>
    new ComposeError(`service ${name} ${reason}`, loaded.locate(['services', name, 'build']));
  for (const { name } of calls) {
    if (options.push && services[name]!.image === undefined)
      throw refuse(name, 'cannot be pushed: set its `image` to a name in a registry that the nodes can reach');
    if (!options.push && node === undefined)
      throw refuse(
        name,
        "is built on this machine, which is not one of the cluster's nodes: set its `image` and pass --push",
      );
  }
  const images = new Map<string, ImageFact>();
  for (const { name, call } of calls) {
    const image = imageNameOf(loaded, name);
    if (options.build && options.dryRun)
      reporter.warn(`${name}: a dry run does not build, so its image may change too`);
    else if (options.build) {
      reporter.progress(`${name}: building ${image}`);
      if (!(await docker.run(call))) throw refuse(name, "failed to build: see docker's output above");
    }
    const { id } = (await docker.inspect(image)) ?? {};
    if (id === undefined && !(options.dryRun && options.build))
      throw refuse(name, `has no image ${image} on this machine: deploy without --no-build`);
    const reference = id ? `${repositoryOf(image)}:${id.replace(/^\w+:/, '').slice(0, ID_LENGTH)}` : image;
    if (id && !options.dryRun && !(await docker.run({ args: ['tag', '--', id, reference] })))
      throw refuse(name, `failed to tag its image as ${reference}: see docker's output above`);
    images.set(name, { reference, node });
    for (const [other, { build, image: named }] of Object.entries(services))
      if (!build && named !== undefined && withTag(named) === withTag(image)) images.set(other, { reference, node });
  }
  return images;
}

export async function pushImages(images: ReadonlyMap<string, ImageFact>, docker: Docker): Promise<void> {
  for (const reference of new Set([...images.values()].map((image) => image.reference)))
    if (!(await docker.run({ args: ['push', '--', reference] })))
      throw new Error(`failed to push ${reference}: see docker's output above`);
}

const repositoryOf = (image: string): string => image.replace(/:[^:/]*$/, '');
const withTag = (image: string): string => (repositoryOf(image) === image ? `${image}:latest` : image);

/** Lists the services that have a `build`, each after those that it depends on or takes a context from. */
function buildOrder({ project: { services } }: LoadedProject): string[] {
  const visited = new Set<string>();
  const visit = (name: string): string[] => {
    if (visited.has(name) || !Object.hasOwn(services, name)) return [];
    visited.add(name);
    const { build, depends_on: dependencies = {} } = services[name]!;
    const bases = Object.values(build?.additional_contexts ?? {})
      .filter((source) => source.startsWith(SERVICE_CONTEXT))
      .map((source) => source.slice(SERVICE_CONTEXT.length));
    return [...[...bases, ...Object.keys(dependencies)].flatMap(visit), ...(build ? [name] : [])];
  };
  return Object.keys(services).flatMap(visit);
}
