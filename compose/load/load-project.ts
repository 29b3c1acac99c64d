/** Loads a Compose project as `docker compose config` does. */
import { ComposeError, type LoadedProject, type LoadOptions, type LoadPorts } from '../project.js';

/** Throws ComposeError for every problem with the options or the files. */
export async function loadProject(_options: LoadOptions, _ports: LoadPorts): Promise<LoadedProject> {
  throw new ComposeError('loading Compose files is not implemented yet');
}
