/** Finds the volumes that Docker has for a project on this machine. */
import { text } from 'node:stream/consumers';
import { isAnonymousClaim, uniqueName } from '../../schemas/stacks/object-names.js';
import { claimsByPath } from '../deploy/left-data.js';
import type { Plan } from '../deploy/plan.js';
import type { Step } from '../deploy/plan-step.js';
import { CLAIM } from '../deploy/stack-api.js';
import type { Project } from '../project.js';
import { pipeFrom } from './run-script.js';

/** On a claim: `started` or `complete`. */
export const IMPORT = 'stack.troupe.dev/import';

export interface NamedVolume extends Step {
  /** Its name in Docker. */
  readonly source: string;
  /** Where an anonymous volume is mounted. */
  readonly usage?: string;
}

export const importStateOf = ({ live }: Step): string | undefined => live?.metadata.annotations?.[IMPORT];

export const namedVolumesOf = ({ volumes = {} }: Project, { shared }: Plan): NamedVolume[] =>
  shared.flatMap((step) => {
    const volume = Object.values(volumes).find(({ name }) => uniqueName(name) === step.object.metadata.name);
    return volume && step.object.kind === CLAIM ? { ...step, source: volume.name } : [];
  });

const listWithDocker = async (...args: string[]): Promise<string[]> =>
  (await pipeFrom(['docker', ...args], text)).split('\n').filter(Boolean);

interface AnonymousMount {
  readonly service: string;
  readonly source: string;
  readonly path: string;
}

/** Only a container shows whose an anonymous volume is, so none is found after `docker compose down`. */
async function listAnonymousMounts(project: string): Promise<AnonymousMount[]> {
  const filters = [`project=${project}`, 'oneoff=False'].map((label) => `--filter=label=com.docker.compose.${label}`);
  const ids = await listWithDocker('ps', '--all', '--quiet', ...filters);
  const format = '[{{json (index .Config.Labels "com.docker.compose.service")}},{{json .Mounts}}]';
  const lines = ids.length > 0 ? await listWithDocker('container', 'inspect', '--format', format, ...ids) : [];
  return lines.flatMap((line) => {
    const [service, mounts] = JSON.parse(line) as [string, { Name?: string; Destination: string }[]];
    return mounts.flatMap(({ Name: source = '', Destination: path }) =>
      /^[\da-f]{64}$/.test(source) ? { service, source, path } : [],
    );
  });
}

/**
 * Pairs Compose's anonymous volumes, including those of an image's VOLUME, with the stack's. `unpaired` are those of new
 * services that have no claim of their own, as with several replicas. Throws if Docker is unavailable.
 */
export async function findAnonymousVolumes(
  { name, volumes = {} }: Project,
  { shared, services }: Plan,
): Promise<{ paired: NamedVolume[]; unpaired: AnonymousMount[] }> {
  const mounts = await listAnonymousMounts(name);
  const paired: NamedVolume[] = [];
  const unpaired: AnonymousMount[] = [];
  for (const mount of mounts) {
    const { source, path } = mount;
    const service = services.find((one) => one.name === mount.service);
    const isTaken =
      Object.values(volumes).some((one) => one.name === source) || paired.some((one) => one.source === source);
    if (!service || isTaken) continue;
    const claim = claimsByPath(service.workload).get(path) ?? '';
    const step = shared.find(({ object }) => object.kind === CLAIM && object.metadata.name === claim);
    const isOnly = !mounts.some((one) => one !== mount && one.service === mount.service && one.path === path);
    if (step && isOnly && isAnonymousClaim(claim))
      paired.push({ ...step, source, usage: `${path} of ${service.name}` });
    else if (!service.workloadStep.live && !step?.live) unpaired.push(mount);
  }
  return { paired, unpaired };
}

/** Throws if Docker is unavailable. */
export async function keepThoseInDocker(volumes: readonly NamedVolume[]): Promise<NamedVolume[]> {
  const names = volumes.length > 0 ? await listWithDocker('volume', 'ls', '--quiet') : [];
  return volumes.filter(({ source }) => names.includes(source));
}

/** The files of a running database do not fit together. Containers with the label `IMPORT` only read them. */
export async function checkUnused({ source }: NamedVolume): Promise<void> {
  const format = `{{if not (.Label "${IMPORT}")}}{{.Names}}{{end}}`;
  const [user] = await listWithDocker('ps', '--filter', `volume=${source}`, '--format', format);
  if (user)
    throw new Error(
      `cannot import Docker's volume ${source}, which container ${user} uses: run \`docker compose stop\` first`,
    );
}
