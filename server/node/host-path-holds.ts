/** Tells a node why the pods of a host path must not start yet. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { readProjectData } from '../../client/project-data.js';
import { findHold, type HostMount } from '../../node-agent/volumes/held-host-paths.js';

export function findHostPathHold(dataDirectory: string, mount: HostMount): string | null {
  const [, hostPath] = mount;
  return findHold(dataDirectory, mount) ?? findMovedProject(dataDirectory, hostPath);
}

/** The node would create the path again, empty, while its data has moved with the cluster's project. */
function findMovedProject(dataDirectory: string, hostPath: string): string | null {
  const { project, formerProjects = [] } = readProjectData(dataDirectory) ?? {};
  const former = formerProjects.find((one) => `${hostPath}${path.sep}`.startsWith(`${one}${path.sep}`));
  if (former === undefined || existsSync(hostPath)) return null;
  return `${hostPath} has moved with its project to ${project}: correct the path, or deploy its stack from there with --project-name`;
}
