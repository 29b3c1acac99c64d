/** Finds the Docker Engine for a node that is given no other runtime. */
import { type DockerAddress, dockerHostOf } from '../../../node-agent/containers/docker-address.js';
import type { Progress } from '../../process/progress.js';
import { resolveDockerAddress } from './docker-address.js';
import { ensureEngine } from './docker-engine.js';

interface DockerChoice {
  /** Otherwise the node is simulated if there is no engine. */
  readonly isRequired: boolean;
  /** The last start chose Docker, not a flag. */
  readonly isRemembered: boolean;
  /** The engine of the last start. */
  readonly persisted: DockerAddress | undefined;
  readonly nodes: number;
  /** Install an engine without asking. */
  readonly yes: boolean;
  readonly dataDirectory: string;
  readonly progress: Progress;
}

/** If no engine answers, prints why and returns undefined, or throws a one-line Error if one is required. */
export async function chooseDocker(choice: DockerChoice) {
  const { persisted, nodes, yes, dataDirectory, progress } = choice;
  const engine = await ensureEngine(resolveDockerAddress(persisted), { assumeYes: yes, dataDirectory, progress });
  if (engine.kind === 'absent') return reportAbsence(engine.reason, choice);
  const { docker } = engine;
  const [host, before] = [dockerHostOf(docker), persisted && dockerHostOf(persisted)];
  if (before !== undefined && before !== host)
    progress.print(`Using the Docker Engine at ${host} instead of ${before}.`);
  if (nodes > 1) progress.print(`The docker runtime runs one node, not ${nodes}. For more, use --runtime simulated`);
  const engineLocation = await (await import('./docker-location.js')).locateEngine(docker);
  return { runtime: 'docker', docker, engineLocation } as const;
}

function reportAbsence(reason: string, { isRequired, isRemembered, progress }: DockerChoice): undefined {
  const where = isRemembered ? "this cluster's containers run in Docker, but " : '';
  if (isRequired) throw new Error(`${where}${reason}. (--runtime simulated works without Docker)`);
  progress.print(
    `Containers are only simulated: ${reason}. (Use --runtime docker or --runtime containerd to require real containers.)`,
  );
}
