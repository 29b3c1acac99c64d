/** Version information. */
import { versionInfo } from '../../gateway/discovery/version.js';
import { release } from '../../schemas/release.js';
import { stdout } from './terminal.js';

/** Troupe's version, from package.json. */
export const troupeVersion = release.version;

/** `troupe version` */
export function printVersions(): void {
  const [kubernetes] = versionInfo(troupeVersion, process.platform, process.version).gitVersion.split('+');
  stdout.write(`troupe ${troupeVersion}\nKubernetes API ${kubernetes}\nNode ${process.version}\n`);
}
