/** Makes the paths of a cluster's kept settings follow its project or its data directory when that has been moved. */
import { existsSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { type HomeRecord, readProjectData } from '../../client/project-data.js';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { tryReadDirectory, tryReadJson } from '../../runtime/process/try-read.js';
import { deepEqual } from '../../schemas/meta/deep-equal.js';
import { BACKUP_STATE_DIRECTORY, RESTORED_CONFIG_FILE } from './machine-directories.js';

/** A path is a word of its own, or follows `--flag=`. */
const PATH_WORD = /^(--[\w-]+=)?(\/.*)$/s;
/** The copies of these settings' files name other copies. */
const COPY_WITH_REFERENCES = /^setting-(authorization-config|admission-control-config-file)\./;

function mapPaths<T>(record: T, map: (file: string) => string): T {
  const mapWord = (word: string): string => {
    const [, flag = '', file] = PATH_WORD.exec(word) ?? [];
    return file === undefined ? word : flag + map(file);
  };
  return JSON.parse(JSON.stringify(record), (_, value: unknown) =>
    typeof value === 'string' ? mapWord(value) : value,
  );
}

/** Rewrites a path in an earlier place of the project, unless it still exists. */
function followProject(file: string, { project, formerProjects = [] }: HomeRecord): string {
  const former = formerProjects.find((one) => `${file}${path.sep}`.startsWith(`${one}${path.sep}`));
  return !former || existsSync(file) ? file : path.join(project, path.relative(former, file));
}

/** Returns the data directory's own instance of a file that a restore has written, also if the directory is a copy. */
function findRestoredFile(file: string, data: string): string | undefined {
  const at = file.lastIndexOf(`${path.sep}${BACKUP_STATE_DIRECTORY}${path.sep}`);
  if (at === -1 || !existsSync(path.join(data, file.slice(at)))) return undefined;
  return isSameDirectory(file.slice(0, at), data) ? file : path.join(realpathSync(data), file.slice(at));
}

const isSameDirectory = (former: string, data: string): boolean =>
  existsSync(former) && realpathSync(former) === realpathSync(data);

/** Rewrites each string in `record` that names a file in an earlier place of the project or of the data directory. */
export function followMoves<T>(record: T, data: string): T {
  const home = readProjectData(data);
  return mapPaths(record, (file) => findRestoredFile(file, data) ?? (home ? followProject(file, home) : file));
}

/** Takes the flags of a configuration file. Those that a restore has written are for the directory that has the file. */
export function followMovedConfig(flags: string[], file: string): string[] {
  const beside = path.dirname(path.resolve(file));
  if (path.basename(file) !== RESTORED_CONFIG_FILE || path.basename(beside) !== BACKUP_STATE_DIRECTORY) return flags;
  const data = realpathSync(path.dirname(beside));
  const namesFormerPlace = (flag: string): boolean =>
    flag.startsWith('--data=') && !isSameDirectory(flag.slice('--data='.length), data);
  return followMoves(flags, data).map((flag) => (namesFormerPlace(flag) ? `--data=${data}` : flag));
}

/** Updates the references between the files that restores have written. Idempotent. */
export function updateRestoredReferences(data: string): void {
  const state = path.join(data, BACKUP_STATE_DIRECTORY);
  for (const directory of tryReadDirectory(state).map((name) => path.join(state, name)))
    for (const name of tryReadDirectory(directory).filter((one) => COPY_WITH_REFERENCES.test(one))) {
      const file = path.join(directory, name);
      const content = tryReadJson<unknown>(file) ?? {};
      const updated = followMoves(content, data);
      if (!deepEqual(content, updated)) writeFileAtomicSync(file, `${JSON.stringify(updated)}\n`, 0o600);
    }
}
