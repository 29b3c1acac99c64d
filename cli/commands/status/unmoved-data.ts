/** The data directories that are still in their projects, because their move was postponed or has failed. */
import path from 'node:path';
import { hasOwnStore } from '../../../server/node/data-directory.js';
import { commandLine, displayPath } from '../../../server/process/command-line.js';
import { isMovable } from '../../cluster/default-directory.js';

export function describeUnmovedData(directories: readonly string[]): string[] {
  const unmoved = [...new Set(directories)].filter((directory) => hasOwnStore(directory) && isMovable(directory));
  return unmoved.flatMap((directory) => [
    '',
    `${displayPath(directory)} is still in its project, where \`git clean -x\` deletes it and \`docker build\` copies it. To move it out, which restarts the pods, run \`${commandLine('down')} && ${commandLine('up', ['--detach'])}\` in ${path.dirname(directory)}.`,
  ]);
}
