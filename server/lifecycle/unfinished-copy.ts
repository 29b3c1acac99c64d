/** The copy of a project's `.troupe` that an interrupted move to another file system leaves in the state directory. */
import { existsSync, lstatSync, renameSync, rmSync } from 'node:fs';
import { forgetIfDeleted, identityOf, linkIn, listProjectData, type ProjectData } from '../../client/project-data.js';
import { temporaryName } from '../../runtime/process/atomic-file.js';
import { runProgram } from '../../runtime/programs/run-program.js';

/** True while the original is still in its project. It may have changed since, so the copy is of no use. */
export const isUnfinishedCopy = ({ project, copyOf }: ProjectData): boolean =>
  copyOf !== undefined && copyOf === identityOf(linkIn(project));

/** Deletes the copies of `directory`, with their homes. It can be repeated after a kill. */
export async function removeUnfinishedCopies(directory: string): Promise<void> {
  const copies = listProjectData().filter((home) => linkIn(home.project) === directory && isUnfinishedCopy(home));
  for (const { data } of copies) {
    const draft = temporaryName(data);
    // Renamed first, because a partly deleted copy must not pass for a cluster.
    if (existsSync(data)) renameSync(data, draft);
    await removeCopiedTree(draft);
    forgetIfDeleted(data);
  }
}

/** Does nothing unless `directory` is one. A link of that name is not Troupe's, and `chmod` would follow it. */
export async function removeCopiedTree(directory: string): Promise<void> {
  if (!lstatSync(directory, { throwIfNoEntry: false })?.isDirectory()) return;
  await runProgram('chmod', ['-R', 'u+rwX', directory]); // A volume may have read-only directories.
  rmSync(directory, { recursive: true });
}
