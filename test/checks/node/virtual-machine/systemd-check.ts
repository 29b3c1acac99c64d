/** The process that runs a `virtual-machine` case. Its argument names the setup; README.md describes its variables. */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { installDebianPackages } from '../../../../server/process/debian-install.js';
import { onPath } from '../../../../server/dependencies/inspect-dependency.js';
import { Progress } from '../../../../server/process/progress.js';
import type { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { freePort } from '../../../harness/cluster/nats-server.js';
import { debianDisk } from './debian-disk.js';
import { DebianServer } from './debian-server.js';
import { type SetupName, setups } from './setups.js';
import { untilInMachine, kubectlFor } from './systemd-step.js';

const PACKAGES = { 'qemu-system-x86_64': 'qemu-system-x86', mke2fs: 'e2fsprogs', busybox: 'busybox-static' };

const progress = new Progress();
const setup = setups[process.argv[2] as SetupName];
const { steps } = setup;

/** Runs only when it is named, because it costs another boot. */
const OPTIONAL_STEP = 'no-memory-cgroup';

async function runSteps(server: DebianServer, names: readonly string[]): Promise<void> {
  await progress.step('Booting', () => server.boot());
  const context = { setup, server, k: kubectlFor(server), progress, note: (fact: string) => process.send?.(fact) };
  const [installation, creation] = Object.keys(steps);
  if (!names.includes(creation!) && names.some((name) => name !== installation)) {
    await setup.resume(context);
    await progress.step('Waiting for the API', () => untilReady(context.k));
  }
  for (const name of names) {
    await progress
      .step(name, () => steps[name]!(context))
      .catch(async (error: Error) => {
        const log = await server.run(setup.printLog).catch(() => '');
        throw new Error(`${name}: ${error.message}\n\nThe end of Troupe's log:\n${log}`);
      });
  }
}

const untilReady = (k: KubectlSession) =>
  untilInMachine(
    () => k.run('get --raw /readyz'),
    ({ code }) => code === 0,
  );

async function main(): Promise<void> {
  const names =
    process.env['TROUPE_VM_STEPS']?.split(',') ?? Object.keys(steps).filter((name) => name !== OPTIONAL_STEP);
  const unknown = names.find((name) => !Object.hasOwn(steps, name));
  if (unknown !== undefined)
    throw new Error(`unknown step "${unknown}"; valid names are ${Object.keys(steps).join(', ')}`);
  if (process.arch !== 'x64') throw new Error('the virtual machine is built from amd64 packages, on an amd64 machine');
  const missing = Object.entries(PACKAGES).flatMap(([program, name]) => (onPath(program) ? [] : [name]));
  if (missing.length > 0) await installDebianPackages(missing, progress);
  const image = await debianDisk(progress);
  const kept = process.env['TROUPE_VM_DIR'];
  const directory = kept ?? mkdtempSync('/var/tmp/troupe-vm-');
  mkdirSync(directory, { recursive: true });
  if (kept === undefined) process.once('exit', () => rmSync(directory, { recursive: true, force: true }));
  const ports = { shell: await freePort(), api: await freePort(), ingress: await freePort() };
  const server = new DebianServer(image, directory, ports);
  try {
    await runSteps(server, names);
  } finally {
    if (kept !== undefined) await server.run('sync').catch(() => {});
    await server.powerOff();
  }
}

for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(1));
try {
  await main();
} catch (error) {
  progress.print((error as Error).message);
  process.exitCode = 1;
}
