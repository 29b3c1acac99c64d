/** Builds the services' images, and tags each with its ID, so that a pod's template changes when its image does. */
import type { ClusterFacts, ImageFact } from '../convert/conversion.js';
import { ComposeError, type LoadedProject, type Service } from '../project.js';
import { buildCall, imageNameOf, SERVICE_CONTEXT } from './build-call.js';
import type { Docker, DockerCall } from './docker-command.js';
import { type Builder, findBuilder } from './find-builder.js';
import type { Reporter } from './stack-error.js';

export interface BuildOptions {
  /** If false, the images of earlier builds are used, or else those in the registry. */
  readonly build: boolean;
  /** The images go to a registry, so that any node can run them. */
  readonly push: boolean;
  /** Nothing is built or tagged. */
  readonly dryRun: boolean;
}

interface BuildPorts {
  readonly docker: Docker;
  readonly reporter: Reporter;
}

const ID_LENGTH = 12;
const SET_IMAGE = 'set `image` to a name in a registry that the nodes can reach';
const PUSH_FIX = `${SET_IMAGE}, and pass --push`;

/**
 * Returns the image of each service that was built here or names such an image. Builds run one after another: images
 * may be based on each other, and concurrent builds of the same steps yield IDs that the cache does not reproduce.
 */
export async function buildImages(
  loaded: LoadedProject,
  cluster: ClusterFacts,
  options: BuildOptions,
  ports: BuildPorts,
): Promise<Map<string, ImageFact>> {
  const { services } = loaded.project;
  const node = options.push ? undefined : imageNodeOf(cluster);
  const names: string[] = [];
  for (const name of buildOrder(loaded))
    if (options.build || options.push || !(await isFromRegistry(services[name]!, cluster, ports.docker)))
      names.push(name);
  for (const name of names) {
    const reason = whyUnreachable(services[name]!, cluster, options);
    if (reason) throw refusal(loaded, name, reason);
  }
  const calls = new Map(options.build ? names.map((name) => [name, buildCall(loaded, name)]) : []);
  const isBuilding = calls.size > 0 && !options.dryRun;
  const builder = isBuilding ? await findBuilder(ports.docker, process.env['DOCKER_BUILDKIT']) : {};
  const images = new Map<string, ImageFact>();
  for (const name of names) {
    const reference = await buildImage(loaded, name, calls.get(name), options.dryRun, { ...ports, builder });
    const fact = { reference, node };
    images.set(name, fact);
    for (const [other, { build, image }] of Object.entries(services))
      if (!build && image !== undefined && withTag(image) === withTag(imageNameOf(loaded, name)))
        images.set(other, fact);
  }
  if (images.size > 0 && node !== undefined && cluster.nodeCount > 1)
    ports.reporter.warn(
      `only node ${node} has the images of ${[...images.keys()].join(', ')}, so they run there. To use all nodes, ${PUSH_FIX}`,
    );
  return images;
}

/** The node that has the images which this machine's `docker` builds and pulls. */
export const imageNodeOf = ({ localNode, hasOwnImages, engineNode }: ClusterFacts): string | undefined =>
  (hasOwnImages ? undefined : localNode) ?? engineNode;

const refusal = (loaded: LoadedProject, name: string, reason: string): ComposeError =>
  new ComposeError(`service ${name} ${reason}`, loaded.locate(['services', name, 'build']));

/** Whether the service's `image` is not from an earlier deployment's build. The nodes then pull it, as under Swarm. */
async function isFromRegistry({ image }: Service, cluster: ClusterFacts, docker: Docker): Promise<boolean> {
  if (image === undefined) return false;
  const local = imageNodeOf(cluster) === undefined ? undefined : await docker.inspect(image).catch(() => undefined);
  return !local || (await docker.inspect(referenceOf(image, local.id))) === undefined;
}

function whyUnreachable({ image }: Service, cluster: ClusterFacts, { push }: BuildOptions): string | undefined {
  if (push) return image === undefined ? `cannot be pushed: ${SET_IMAGE}` : undefined;
  if (imageNodeOf(cluster) !== undefined) return undefined;
  const doubt =
    cluster.nodeCount === 0
      ? 'you may not list the nodes'
      : cluster.hasOwnImages
        ? "its node does not use Docker's images"
        : "it is not one of the cluster's nodes";
  const fix = image === undefined ? PUSH_FIX : 'pass --push, or --no-build if the registry has the image';
  return `would be built on this machine, but ${doubt}: ${fix}`;
}

/** Returns the image's reference. Without `call`, it uses the result of an earlier build. */
async function buildImage(
  loaded: LoadedProject,
  name: string,
  call: DockerCall | undefined,
  isDryRun: boolean,
  { docker, reporter, builder }: BuildPorts & { readonly builder: Builder },
): Promise<string> {
  const image = imageNameOf(loaded, name);
  if (call && isDryRun) reporter.warn(`${name}: a dry run does not build, so its image may change too`);
  else if (call) {
    reporter.progress(`${name}: building ${image}`);
    const instead = loaded.project.services[name]!.image === undefined ? '' : `, or pass --no-build to pull ${image}`;
    const legacy = builder.fix === undefined ? '' : `. The legacy builder was used; for BuildKit, ${builder.fix}`;
    if (!(await docker.run({ ...call, environment: { ...call.environment, ...builder.environment } })))
      throw refusal(loaded, name, `failed to build: see docker's output above${instead}${legacy}`);
  }
  const { id } = (await docker.inspect(image)) ?? {};
  if (id === undefined && call && isDryRun) return image;
  if (id === undefined)
    throw refusal(
      loaded,
      name,
      `has no image ${image} on this machine: ${call ? 'select a builder that loads its images into Docker' : 'deploy without --no-build'}`,
    );
  const reference = referenceOf(image, id);
  if (!isDryRun && !(await docker.run({ args: ['tag', '--', id, reference] })))
    throw refusal(loaded, name, `failed to tag its image as ${reference}: see docker's output above`);
  return reference;
}

/** Also pushes the names in the file, which a deployment with `--no-build` from another machine uses. */
export async function pushImages(
  loaded: LoadedProject,
  images: ReadonlyMap<string, ImageFact>,
  docker: Docker,
): Promise<void> {
  const references = [...images].flatMap(([name, { reference }]) => [reference, withTag(imageNameOf(loaded, name))]);
  for (const reference of new Set(references))
    if (!(await docker.run({ args: ['push', '--', reference] })))
      throw new Error(`failed to push ${reference}: see docker's output above`);
}

export const repositoryOf = (image: string): string => image.replace(/:[^:/]*$/, '');
const referenceOf = (image: string, id: string): string =>
  `${repositoryOf(image)}:${id.replace(/^\w+:/, '').slice(0, ID_LENGTH)}`;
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
