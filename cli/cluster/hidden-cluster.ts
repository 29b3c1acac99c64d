/** A script may create `.troupe/manifests` after `git clean` has deleted the link. That directory hides the cluster. */
import { existsSync, lstatSync } from 'node:fs';
import path from 'node:path';
import { findProjectData, linkIn, linkRecordOf } from '../../client/project-data.js';
import { isDataDirectory } from '../../server/node/data-directory.js';

/** Throws one line if the project has a cluster, and a directory without one in the place of its link. */
export function assertNoHiddenCluster(project: string): void {
  const link = linkIn(project);
  if (!lstatSync(link).isDirectory() || isDataDirectory(link)) return;
  const data = findProjectData(project)?.data ?? linkRecordOf(project).findTarget();
  if (data === undefined || isWithoutCluster(data)) return;
  throw new Error(
    `${link} is a directory without a cluster, and hides this project's cluster in ${data}: move its files there, and delete it`,
  );
}

/** False for a directory that this user cannot reach. */
const isWithoutCluster = (data: string): boolean =>
  existsSync(path.dirname(data)) && !existsSync(path.join(data, 'cluster-id'));
