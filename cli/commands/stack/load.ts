/** Loads the Compose project that the flags select. */
import { loadProject } from '../../../compose/load/load-project.js';
import { localFiles } from '../../../compose/load/local-files.js';
import { ComposeError, type LoadedProject } from '../../../compose/project.js';
import { userDirectory } from '../../user-directory.js';
import { reporter } from './stack-session.js';

export interface ProjectOptions {
  readonly file?: readonly string[];
  readonly projectName?: string;
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
  readonly projectDirectory?: string;
  /** Enables the profiles of these services. */
  readonly services?: readonly string[];
}

export const loadQuietly = (name: string | undefined, options: ProjectOptions): Promise<LoadedProject> =>
  loadProject(
    {
      workingDirectory: userDirectory(),
      environment: process.env,
      files: options.file,
      name,
      projectDirectory: options.projectDirectory,
      envFiles: options.envFile,
      profiles: options.profile,
      services: options.services,
    },
    localFiles,
  );

/** Prints the loader's warnings. Throws ComposeError. */
export async function loadStack(name: string | undefined, options: ProjectOptions): Promise<LoadedProject> {
  const { projectName = name } = options;
  if (name !== undefined && projectName !== name) throw new Error('the stack has two names: omit --project-name');
  if (projectName === '') throw new Error("the stack's name is empty: give a name, or omit the argument");
  const loaded = await loadQuietly(projectName, options);
  for (const { reason, ...position } of loaded.warnings) reporter.warn(new ComposeError(reason, position).message);
  return loaded;
}

/** Returns the project's own name if the argument is instead that of a service, as in `docker compose up SERVICE`. */
export async function findUsualName(
  name: string | undefined,
  loaded: LoadedProject,
  options: ProjectOptions,
): Promise<string | undefined> {
  const services = [...Object.keys(loaded.project.services), ...loaded.disabledServices];
  // Standard input cannot be read twice.
  if (name === undefined || options.projectName || !services.includes(name) || options.file?.includes('-'))
    return undefined;
  const usual = await loadQuietly(undefined, options).catch(() => undefined);
  return usual?.project.name === name ? undefined : usual?.project.name;
}
