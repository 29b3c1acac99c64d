/** Decides which files, directory, variables and profiles make up a project, from the options and `COMPOSE_*` variables. */
import { posix } from 'node:path';
import { ComposeError, type LoadOptions } from '../project.js';
import type { Session, Variables } from './session.js';
import { assertLocalFile } from './text/remote-file.js';

interface Discovered {
  readonly files: readonly string[];
  readonly directory: string;
  readonly variables: Variables;
  readonly profiles: readonly string[];
}

/** In order of preference. */
export const FILE_NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];
const OVERRIDE_NAMES = [
  'compose.override.yml',
  'compose.override.yaml',
  'docker-compose.override.yml',
  'docker-compose.override.yaml',
];

/** `.env` is read twice: where the command runs, since it may set `COMPOSE_FILE`, and then in the project directory. */
export async function discover(options: LoadOptions, session: Session): Promise<Discovered> {
  const { workingDirectory, projectDirectory } = options;
  const absolute = (path: string) => (path === '-' ? path : posix.resolve(workingDirectory, path));
  const directoryOf = (files: readonly string[]) => {
    const first = files.find((file) => file !== '-');
    return projectDirectory ? absolute(projectDirectory) : first ? posix.dirname(first) : workingDirectory;
  };
  const given = Object.entries(options.environment).filter(
    (entry): entry is [string, string] => entry[1] !== undefined,
  );
  const own: Variables = new Map([['PWD', workingDirectory], ...given]);
  const envFiles = (options.envFiles?.length ? options.envFiles : split(own.get('COMPOSE_ENV_FILES'), ',')).map(
    absolute,
  );
  const usesDefault = envFiles.length === 0 && !/^(1|t|true)$/i.test(own.get('COMPOSE_DISABLE_ENV_FILE') ?? '');

  for (const file of options.files ?? []) assertLocalFile(file);
  let files = (options.files ?? []).map(absolute);
  const start = directoryOf(files);
  let variables = await session.withEnvFiles(own, usesDefault ? await session.defaultEnvFiles(start) : envFiles);
  if (files.length === 0)
    files = split(variables.get('COMPOSE_FILE'), variables.get('COMPOSE_PATH_SEPARATOR') || ':').map(absolute);
  if (files.length === 0) files = await findDefaultFiles(start, session);
  const directory = directoryOf(files);
  if (usesDefault && directory !== start)
    variables = await session.withEnvFiles(variables, await session.defaultEnvFiles(directory));
  const profiles = options.profiles?.length ? options.profiles : split(variables.get('COMPOSE_PROFILES'), ',');
  return { files, directory, variables, profiles };
}

const split = (list: string | undefined, separator: string): string[] =>
  (list ?? '')
    .split(separator)
    .map((item) => item.trim())
    .filter((item) => item !== '');

/** Searches `start` and its ancestors. */
async function findDefaultFiles(start: string, session: Session): Promise<string[]> {
  for (let directory = start; ; directory = posix.dirname(directory)) {
    const main = await firstExisting(directory, FILE_NAMES, session);
    if (main.length > 0) return [...main, ...(await firstExisting(directory, OVERRIDE_NAMES, session))];
    if (directory === posix.dirname(directory))
      throw new ComposeError(
        `found no compose.yaml or docker-compose.yml in ${start} or above it: name a Compose file`,
      );
  }
}

/** Returns at most one path. */
async function firstExisting(directory: string, names: readonly string[], session: Session): Promise<string[]> {
  const found: string[] = [];
  for (const name of names) if (await session.kindOf(posix.join(directory, name))) found.push(name);
  if (found.length > 1) session.warn(`${directory} has ${found.join(' and ')}: using ${found[0]}`);
  return found.slice(0, 1).map((name) => posix.join(directory, name));
}
