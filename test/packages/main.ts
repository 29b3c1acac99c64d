/**
 * `npm run check:packages -- PACKAGE…` tests the output of `npm run package` on a minimal Debian 12 without a network,
 * npm or a compiler. Each package must run workloads, its systemd units must start and stop correctly, and `troupe
 * reset` must restore the machine to its state before `troupe init`.
 */
import { execFileSync } from 'node:child_process';
import { globSync } from 'node:fs';
import path from 'node:path';
import { Progress } from '../../server/process/progress.js';
import { scriptOf } from '../harness/manual.js';
import { BareDebian, makeDebian } from './bare-debian.js';

const build = path.resolve(import.meta.dirname, '..', '..');
const debian = path.join(build, 'bare-debian');
const progress = new Progress();

interface Way {
  readonly install: (machine: BareDebian) => Promise<unknown>;
  /** Scripts from this directory, with their arguments. */
  readonly steps: readonly (readonly string[])[];
}

/** How each package is installed, and which scripts test it. */
const ways: Readonly<Record<string, Way>> = {
  file: {
    install: (machine) => installAsDocumented(machine, 'troupe-*[0-9]', 'Single file'),
    steps: [['main-job.sh']],
  },
  deb: {
    async install(machine) {
      await machine.installs(['iproute2', 'nftables']); // The package's dependencies.
      // The machine has no network from which to fetch recommended packages.
      await machine.types('echo \'APT::Install-Recommends "false";\' > /etc/apt/apt.conf.d/no-recommends');
      await installAsDocumented(machine, '*.deb', 'Debian package');
    },
    steps: [['main-job.sh'], ['upgrade.sh', '/root/troupe_*.deb']],
  },
  image: {
    async install(machine) {
      await machine.installs(['docker.io', 'docker-compose']);
      machine.copies(path.resolve(build, '../deploy/compose'), 'root/compose');
      await machine.types('systemctl start docker');
      await installAsDocumented(machine, '*-image.tar.gz', 'Container image');
    },
    steps: [['image.sh'], ['compose.sh', '/root/compose']],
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
  if (process.getuid?.() !== 0) throw new Error('this check starts machines, which requires root');
  const chosen = Object.entries(ways).filter(([name]) => names.length === 0 || names.includes(name));
  if (chosen.length < names.length) throw new Error(`unknown package; valid names are ${Object.keys(ways).join(', ')}`);
  const making = [path.join(build, 'tools/package/main.js'), ...chosen.map(([name]) => name)];
  execFileSync(process.execPath, making, { stdio: 'inherit' });
  await progress.step('Building a minimal Debian system', () => makeDebian(debian));
  for (const [name, way] of chosen) await onMachine(name, way);
}

async function onMachine(name: string, { install, steps }: Way): Promise<void> {
  const machine = await BareDebian.start(debian);
  try {
    await progress.step(`${name}: installing`, () => install(machine));
    for (const [script, ...words] of steps) {
      const before = await machine.does('traces.sh');
      await progress.step(`${name}: ${script} ${words.join(' ')}`, () => machine.does(script!, ...words));
      if (script !== 'lifecycle.sh') continue; // Only this script ends with a reset.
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
  await main(process.argv.slice(2));
} catch (error) {
  progress.print(`troupe: ${(error as Error).message}`);
  process.exitCode = 1;
}
