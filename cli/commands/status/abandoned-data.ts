/** The clusters in the state directory that no project links to anymore. Nothing else would show that they use space. */
import { existsSync } from 'node:fs';
import {
  findMovedTarget,
  findProjectData,
  isLinked,
  lacksLink,
  listProjectData,
  type ProjectData,
} from '../../../client/project-data.js';
import { isUnfinishedCopy } from '../../../server/lifecycle/unfinished-copy.js';
import { commandLine } from '../../../server/process/command-line.js';
import { visibleCluster } from '../../../server/process/run-file.js';

const isReachable = (home: ProjectData): boolean =>
  isLinked(home) ||
  findMovedTarget(home.project) === home.data ||
  (lacksLink(home.project) && findProjectData(home.project)?.data === home.data);

export function describeAbandonedData(): string[] {
  const stopped = listProjectData().filter(({ data }) => existsSync(data) && visibleCluster(data) === undefined);
  const abandoned = stopped.filter((home) => !isReachable(home) && !isUnfinishedCopy(home));
  if (abandoned.length === 0) return [];
  return [
    '',
    'The projects of these clusters are gone. If you have moved one, start its cluster in the new place. To use one in another project, link its data directory there as .troupe.',
    ...abandoned.map(
      ({ project, data }) => `  - ${project}: \`${commandLine('down', ['--purge', '--data', data])}\` deletes its data`,
    ),
  ];
}
