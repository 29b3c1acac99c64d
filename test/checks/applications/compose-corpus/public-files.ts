/** Finds the Compose files below a directory, and gives each the variables that its user would. */
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { localFiles } from '../../../../compose/load/local-files.js';
import type { LoadOptions } from '../../../../compose/project.js';
import { askLoader } from '../../../reference/compose/compare.js';

export interface PublicFile {
  /** Relative to the corpus. */
  readonly name: string;
  readonly options: LoadOptions;
}

const COMPOSE_FILE = /(^|\/)((docker-)?compose[^/]*|docker-stack)\.ya?ml$/;
const SAMPLE_ENV_FILES = ['.env.example', '.env.sample', 'env.example', 'example.env'];

export async function* publicFiles(corpus: string): AsyncGenerator<PublicFile> {
  const names = readdirSync(corpus, { recursive: true, encoding: 'utf8' }).filter((name) => COMPOSE_FILE.test(name));
  for (const name of names.sort()) {
    const file = path.resolve(corpus, name);
    const workingDirectory = path.dirname(file);
    const exists = (each: string) => existsSync(path.join(workingDirectory, each));
    const envFiles = exists('.env') ? [] : SAMPLE_ENV_FILES.filter(exists).slice(0, 1);
    const options = { workingDirectory, files: [file], envFiles, environment: { HOME: '/home/user' } };
    yield { name, options: await withRequiredVariables(options) };
  }
}

/** Sets each variable that `${NAME:?}` demands. */
async function withRequiredVariables(options: LoadOptions): Promise<LoadOptions> {
  const answer = await askLoader(options, localFiles);
  const [, name] = /required variable (\w+) is missing/.exec('error' in answer ? answer.error : '') ?? [];
  if (name === undefined || options.environment[name]) return options;
  return withRequiredVariables({ ...options, environment: { ...options.environment, [name]: 'example' } });
}
