/** CloudNativePG from its release manifest, with Debian's PostgreSQL. */
import path from 'node:path';
import type { Progress } from '../../../server/process/progress.js';
import { buildGoProgram } from '../programs/build-go-program.js';
import type { KubectlSession } from '../cluster/kubectl-session.js';
import type { StandInImage } from '../lab/stand-in-images.js';
import { debianRoot } from '../platforms/debian-root.js';
import { goModuleSource, goModuleVersion } from '../programs/go-modules.js';
import { installManifests } from './addon-lab.js';
import { isWorkload, readManifests } from './manifests.js';

const MODULE = 'github.com/cloudnative-pg/cloudnative-pg';
const VERSION = goModuleVersion(MODULE).slice(1);
const PROGRAMS = '/usr/lib/postgresql/15/bin';
/** The operator reads the major version from the tag. */
export const POSTGRES_IMAGE = 'troupe.test/postgresql:15';

/** Takes only the libraries that the programs load, because the JIT compiler's are larger than all the rest. */
const PACK_POSTGRES = `
  libraries=$(for program in ${PROGRAMS}/*; do LD_TRACE_LOADED_OBJECTS=1 $program; done | grep -o "/[^ ]*" | sort -u)
  tar -ch --exclude="llvmjit*" --exclude=bitcode --exclude=localtime \\
    $libraries /usr/lib/postgresql /usr/share/postgresql /usr/share/zoneinfo`;

export async function obtainImages(progress: Progress): Promise<StandInImage[]> {
  const debian = await debianRoot({ suite: 'bookworm', packages: ['postgresql-15'] }, progress);
  const program = await buildGoProgram({ module: MODULE, directory: 'cmd/manager' }, progress);
  const manager = `/operator/manager_${process.arch === 'x64' ? 'amd64' : process.arch}`;
  return [
    {
      names: [`ghcr.io/cloudnative-pg/cloudnative-pg:${VERSION}`],
      files: { [manager]: program, '/manager': { link: manager } },
    },
    {
      names: [POSTGRES_IMAGE],
      files: { '/etc/passwd': { text: 'postgres:x:26:26::/var/lib/postgresql:/bin/sh\n' } },
      adjust: `chroot ${debian} sh -ec '${PACK_POSTGRES}' > all.tar; tar -xf all.tar; rm all.tar`,
      config: { User: '26', Env: [`PATH=${PROGRAMS}:/bin`] },
    },
  ];
}

/** `placement` has fields of the operator's pod spec. */
export async function installOperator(k: KubectlSession, placement: object = {}): Promise<void> {
  const objects = readManifests(path.join(await goModuleSource(MODULE), 'releases', `cnpg-${VERSION}.yaml`));
  Object.assign(objects.find(isWorkload).spec.template.spec, placement);
  await installManifests(k.in('cnpg-system'), objects);
}
