/**
 * `npm run check -- packages PACKAGE…` tests the output of `npm run package` on a minimal Debian 12 without a network,
 * npm or a compiler. Each package must run workloads, its systemd units must start and stop correctly, and `troupe
 * reset` must restore the machine to its state before `troupe init`. `arm64` runs that .deb under emulation, and
 * `dockerfile` builds and runs deploy/compose/Dockerfile.
 */
import { execFileSync } from 'node:child_process';
import { globSync } from 'node:fs';
import path from 'node:path';
import { Progress } from '../../../../server/process/progress.js';
import { selectParts } from '../../runner/parts.js';
import { scriptOf } from '../../../harness/manual.js';
import { findArchitecture } from '../../../../tools/package/architecture.js';
import { debianRoot } from '../../../harness/platforms/debian-root.js';
import { checkArm64 } from './arm64.js';
import { BareDebian, minimalDebian, SUITE } from './bare-debian.js';
import { buildDockerfile } from './dockerfile.js';
import { fedoraRoot, imitateFedora } from './fedora.js';
import { aptRepository } from './local-mirrors.js';

const build = path.resolve(import.meta.dirname, '../../../..');
const own = findArchitecture(process.arch);
const progress = new Progress();

interface Way {
  /** The machine's root filesystem. The default is a minimal Debian. */
  readonly root?: (progress: Progress) => Promise<string>;
  readonly install: (machine: BareDebian) => Promise<unknown>;
  /** Scripts from this directory, with their arguments. */
  readonly steps: readonly (readonly string[])[];
}

const dockerRoot = (): Promise<string> =>
  debianRoot({ suite: SUITE, packages: ['docker.io', 'docker-compose', 'systemd-sysv'], configure: true }, progress);

/** How each package is installed, and which scripts test it. */
const ways: Readonly<Record<string, Way>> = {
  file: {
    async install(machine) {
      await machine.installs(['libatomic1']);
      await installAsDocumented(machine, `troupe-*-${own.debian}`, 'Single file');
    },
    steps: [['main-job.sh']],
  },
  deb: {
    async install(machine) {
      await machine.installs(['iproute2', 'libatomic1', 'nftables']); // The package's dependencies.
      // The machine has no network from which to fetch recommended packages.
      await machine.types('echo \'APT::Install-Recommends "false";\' > /etc/apt/apt.conf.d/no-recommends');
      await installAsDocumented(machine, `*_${own.debian}.deb`, 'Debian package');
      machine.copies(
        await aptRepository(await minimalDebian(progress), ['redis-server', 'nats-server']),
        'srv/repository',
      );
    },
    steps: [['main-job.sh'], ['upgrade.sh', '/root/troupe_*.deb'], ['apt.sh']],
  },
  rpm: {
    root: fedoraRoot,
    async install(machine) {
      await imitateFedora(machine, progress);
      await installAsDocumented(machine, `*.${own.rpm}.rpm`, 'RPM package');
    },
    steps: [['main-job.sh'], ['rpm-upgrade.sh', '/root/troupe-*.rpm'], ['dnf.sh']],
  },
  image: {
    root: dockerRoot,
    async install(machine) {
      machine.copies(path.resolve(build, '../deploy/compose'), 'root/compose');
      await machine.types('systemctl start docker');
      await installAsDocumented(machine, '*-image.tar.gz', 'Container image');
    },
    steps: [['image.sh'], ['compose.sh', '/root/compose', '/usr/lib/troupe']],
  },
  dockerfile: {
    root: dockerRoot,
    async install(machine) {
      await machine.types('systemctl start docker');
      await buildDockerfile(machine, progress);
    },
    steps: [['compose.sh', '/root/troupe/deploy/compose', '/opt/troupe']],
  },
  offline: {
    async install(machine) {
      await installAsDocumented(machine, '*-offline', 'Air-gapped installation');
      // Start Docker now, so that what it creates on first start does not count as left behind by Troupe.
      await machine.types('systemctl start docker');
    },
    steps: [['lifecycle.sh', 'docker'], ['units.sh']],
  },
};

/** Copies a package to the machine, and runs the commands of that section of the manual. */
async function installAsDocumented(machine: BareDebian, pattern: string, heading: string): Promise<void> {
  const file = packageCalled(pattern);
  machine.copies(file, path.join('root', path.basename(file)));
  await machine.types(`cd /root\n${scriptOf('install/packages.md', heading)}`);
}

function packageCalled(pattern: string): string {
  const [file] = globSync(path.join(build, 'packages', pattern));
  if (file === undefined) throw new Error(`no package matches ${pattern}; build it with npm run package`);
  return file;
}

async function main(names: readonly string[]): Promise<void> {
  for (const name of names) {
    if (name === 'arm64') {
      buildPackage('deb', '--arch', 'arm64');
      await checkArm64(packageCalled('*_arm64.deb'), progress);
    } else {
      if (name !== 'dockerfile') buildPackage(name);
      await onMachine(name, ways[name]!);
    }
    progress.print(`${name}: passed`);
  }
}

function buildPackage(...args: readonly string[]): void {
  execFileSync(process.execPath, [path.join(build, 'tools/package/main.js'), ...args], { stdio: 'inherit' });
}

async function onMachine(name: string, { root = minimalDebian, install, steps }: Way): Promise<void> {
  const machine = await BareDebian.start(await root(progress));
  try {
    await progress.step(`${name}: installing`, () => install(machine));
    for (const [script, ...words] of steps) {
      const before = script === 'lifecycle.sh' ? await machine.does('traces.sh') : undefined;
      await progress.step(`${name}: ${script} ${words.join(' ')}`, () => machine.does(script!, ...words));
      if (before === undefined) continue;
      const left = differences(before, await machine.does('traces.sh'));
      if (left.length > 0) throw new Error(`troupe reset did not restore the machine:\n${left.join('\n')}`);
    }
  } finally {
    await machine.end();
  }
}

function differences(before: string, after: string): readonly string[] {
  const [old, now] = [before, after].map((text) => text.split('\n')) as [string[], string[]];
  const [wasThere, exists] = [new Set(old), new Set(now)];
  const gone = old.filter((line) => !exists.has(line)).map((line) => `- ${line}`);
  return [...gone, ...now.filter((line) => !wasThere.has(line)).map((line) => `+ ${line}`)];
}

try {
  await main(selectParts([...Object.keys(ways), 'arm64'], process.argv.slice(2)));
} catch (error) {
  progress.print(`troupe: ${(error as Error).message}`);
  process.exitCode = 1;
}
