/** Finds the volumes that Docker has for a project on this machine. */
import { text } from 'node:stream/consumers';
import { uniqueName } from '../../schemas/stacks/object-names.js';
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
}

export const importStateOf = ({ live }: Step): string | undefined => live?.metadata.annotations?.[IMPORT];

export const namedVolumesOf = ({ volumes = {} }: Project, { shared }: Plan): NamedVolume[] =>
  shared.flatMap((step) => {
    const volume = Object.values(volumes).find(({ name }) => uniqueName(name) === step.object.metadata.name);
    return volume && step.object.kind === CLAIM ? { ...step, source: volume.name } : [];
  });

const listWithDocker = async (...args: string[]): Promise<string[]> =>
  (await pipeFrom(['docker', ...args], text)).split('\n').filter(Boolean);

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
