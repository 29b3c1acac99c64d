/** Tells the caller which facts `convertProject` needs. */
import type { LoadedProject } from '../project.js';
import { wantsUpload } from './bind-mounts.js';
import type { ClusterFacts, NeededFile } from './conversion.js';

export function neededFiles(loaded: LoadedProject, cluster?: ClusterFacts): NeededFile[] {
  const { services, secrets = {}, configs = {} } = loaded.project;
  const needed = new Map<string, boolean>();
  for (const service of Object.values(services))
    for (const mount of service.volumes ?? [])
      if (mount.type === 'bind' && mount.source)
        needed.set(mount.source, needed.get(mount.source) || wantsUpload(loaded, cluster, service, mount));
  for (const { file, external } of [...Object.values(secrets), ...Object.values(configs)])
    if (file && !external) needed.set(file, true);
  return [...needed].map(([path, read]) => ({ path, read }));
}
