/** Translates a service's `build` section into a call of `docker build`. Pure. */
import path from 'node:path';
import { type Build, ComposeError, type LoadedProject, type Service, type Strings } from '../project.js';
import type { DockerCall } from './docker-command.js';

/** The keys that `Build` leaves untyped. */
interface FullBuild extends Build {
  readonly cache_from?: readonly string[];
  readonly cache_to?: readonly string[];
  readonly no_cache?: boolean;
  readonly no_cache_filter?: readonly string[];
  readonly pull?: boolean;
  readonly network?: string;
  readonly extra_hosts?: readonly string[];
  readonly shm_size?: string;
  readonly ssh?: readonly string[];
  readonly platforms?: readonly string[];
  readonly ulimits?: Service['ulimits'];
}

/** In `additional_contexts`, the prefix of another service's image. */
export const SERVICE_CONTEXT = 'service:';

/** The name under which Compose would build the service's image. */
export const imageNameOf = ({ project }: LoadedProject, service: string): string =>
  project.services[service]?.image ?? `${project.name}-${service}`.toLowerCase();

/** Each value is joined to its flag, so that none can become a flag. Throws ComposeError for a secret without a value. */
export function buildCall(loaded: LoadedProject, name: string): DockerCall {
  const service = loaded.project.services[name]!;
  const build: FullBuild = service.build!;
  const { context, dockerfile = 'Dockerfile', dockerfile_inline: stdin } = build;
  const secrets = secretsOf(loaded, name);
  const contextOf = (source: string) =>
    source.startsWith(SERVICE_CONTEXT)
      ? `docker-image://${imageNameOf(loaded, source.slice(SERVICE_CONTEXT.length))}`
      : source;
  const flags: Readonly<Record<string, string | readonly string[] | undefined>> = {
    tag: [imageNameOf(loaded, name), ...(build.tags ?? [])],
    file: stdin !== undefined ? '-' : path.isAbsolute(context) ? path.resolve(context, dockerfile) : dockerfile,
    target: build.target,
    platform: service.platform ?? build.platforms?.[0],
    'build-arg': pairs(build.args),
    label: pairs(build.labels),
    'build-context': pairs(build.additional_contexts, contextOf),
    'cache-from': build.cache_from,
    'cache-to': build.cache_to,
    'no-cache': build.no_cache ? 'true' : undefined,
    'no-cache-filter': build.no_cache_filter,
    pull: build.pull ? 'true' : undefined,
    network: build.network,
    'add-host': build.extra_hosts?.map((entry) => entry.replace('=', ':')),
    'shm-size': build.shm_size,
    ulimit: Object.entries(build.ulimits ?? {}).map(([resource, limit]) =>
      typeof limit === 'number' ? `${resource}=${limit}` : `${resource}=${limit.soft ?? 0}:${limit.hard ?? 0}`,
    ),
    ssh: build.ssh,
    secret: secrets.flags,
  };
  const words = Object.entries(flags).flatMap(([flag, values = []]) =>
    [values].flat().map((one) => `--${flag}=${one}`),
  );
  // An attestation contains the time, so every build would have a new ID and restart the service.
  const environment = { ...secrets.environment, BUILDX_NO_DEFAULT_ATTESTATIONS: '1' };
  return { args: ['build', ...words, '--', context], stdin, environment };
}

const pairs = (values: Strings = {}, convert = (value: string) => value): string[] =>
  Object.entries(values).flatMap(([key, value]) => (typeof value === 'string' ? `${key}=${convert(value)}` : []));

/** The file chooses no variable's name in docker's environment, where one such as LD_PRELOAD would run code. */
function secretsOf(loaded: LoadedProject, name: string): { flags: string[]; environment: Record<string, string> } {
  const environment: Record<string, string> = {};
  const flags = (loaded.project.services[name]!.build!.secrets ?? []).map(({ source, target }, index) => {
    const secret = loaded.project.secrets?.[source];
    const id = csvField(`id=${target ?? source}`);
    if (secret?.file !== undefined) return `${id},${csvField(`src=${secret.file}`)}`;
    const value = secret?.environment === undefined ? undefined : loaded.environment[secret.environment];
    if (value === undefined)
      throw new ComposeError(
        `the build secret ${source} has no value: give it a \`file\`, or an \`environment\` variable that is set`,
        loaded.locate(['services', name, 'build', 'secrets', index]),
      );
    environment[`TROUPE_BUILD_SECRET_${index}`] = value;
    return `${id},env=TROUPE_BUILD_SECRET_${index}`;
  });
  return { flags, environment };
}

const csvField = (text: string): string => (/[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text);
