/**
 * `npm run lab -- 2`: starts a cluster whose machines are Linux namespaces on this host, each with a container runtime
 * and a node agent.
 */
import path from 'node:path';
import { Command, InvalidArgumentError } from 'commander';
import { resolveDockerAddress } from '../../server/node/runtimes/docker-address.js';
import { installEngine } from '../../server/node/runtimes/docker-engine.js';
import { onPath } from '../../server/dependencies/inspect-dependency.js';
import { Progress } from '../../server/process/progress.js';
import { onStopSignal } from '../../server/process/stop-signals.js';
import { ensureServer } from '../test-runner/test-servers.js';
import { formatGuide, formatPowerChange } from './guide.js';
import { copyImages } from './images.js';
import { Lab } from './lab.js';
import type { LabRuntime } from './lab-machine.js';

/** Each machine uses 250 MB before it runs any pod. */
const machinesMax = 20;
const buildDirectory = path.resolve(import.meta.dirname, '..', '..');
const progress = new Progress();

interface Options {
  readonly image: readonly string[];
  readonly runtime?: readonly LabRuntime[];
  readonly yes: boolean;
  readonly serviceCidr?: string;
}

try {
  await new Command('npm run lab --')
    .description('Start a cluster whose machines are Linux namespaces on this host, each with Docker or containerd')
    .argument('[machines]', 'Number of machines', machineCount, 2)
    .option('--image <name>', 'Copy an image from your Docker Engine to the machines (repeatable)', append, [])
    .option('--runtime <names>', 'docker (the default) or containerd; machines alternate between several', runtimeList)
    .option('--service-cidr <ranges>', 'Service CIDRs, as for npm start; to add IPv6: 10.96.0.0/12,fd00:10:96::/112')
    .option('--yes', 'Install missing software without asking', false)
    .action(run)
    .parseAsync();
} catch (error) {
  progress.print(`troupe: ${process.env['TROUPE_DEBUG'] ? (error as Error).stack : (error as Error).message}`);
  process.exit(1);
}

async function run(machines: number, { image, runtime: runtimes, yes, serviceCidr }: Options): Promise<void> {
  const programs = await checkPrerequisites(yes);
  const lab = await Lab.start({
    machines,
    runtimes,
    serviceCidr,
    ...programs,
    onPowerChange: (machine) => progress.print(formatPowerChange(machine)),
  });
  let isStopping = false;
  onStopSignal(async (signal) => {
    isStopping = true;
    await progress.step(`\n${signal}: removing the lab`, () => lab.stop());
    process.exit(0);
  });
  process.on('SIGUSR2', () => lab.powerOn());
  try {
    await lab.ready(progress);
    if (image.length > 0) await progress.step('Copying images', () => copyTo(lab, image));
    progress.print(formatGuide(lab));
  } catch (error) {
    if (isStopping) return; // The failure was caused by the shutdown.
    await lab.stop();
    throw error;
  }
}

function copyTo({ machines }: Lab, images: readonly string[]): Promise<void> {
  return copyImages(
    images,
    resolveDockerAddress(),
    machines.map((machine) =>
      machine.plan.settings['LAB_RUNTIME'] === 'docker' ? machine.docker : (archive) => machine.importImages(archive),
    ),
  );
}

/**
 * Returns the paths of the server executables. If a prerequisite is missing, throws an error that explains how to
 * install it.
 */
async function checkPrerequisites(assumeYes: boolean): Promise<{ nats: string; redis: string }> {
  if (process.platform !== 'linux' || process.getuid?.() !== 0)
    throw new Error('the lab creates network namespaces, which requires root on Linux: run `sudo npm run lab -- 2`');
  const reason = await installEngine({ assumeYes, progress });
  if (reason !== undefined) throw new Error(`each machine of the lab starts a Docker Engine, but ${reason}`);
  const missing = ['containerd', 'busybox', 'unshare', 'nsenter'].find((executable) => !onPath(executable));
  if (missing !== undefined)
    throw new Error(`the lab needs ${missing}: run \`apt-get install containerd busybox-static util-linux\``);
  return { nats: await server('nats-server'), redis: await server('redis-server') };
}

async function server(executable: string): Promise<string> {
  const found = await ensureServer(executable, path.join(buildDirectory, executable), progress);
  if (found.kind === 'found') return found.binary;
  throw new Error(`the control plane of the lab needs NATS and Redis, but ${found.reason}`);
}

function machineCount(text: string): number {
  const count = Number(text);
  if (!Number.isInteger(count) || count < 1 || count > machinesMax)
    throw new InvalidArgumentError(`Expected a whole number from 1 to ${machinesMax}.`);
  return count;
}

function runtimeList(text: string): readonly LabRuntime[] {
  const names = text.split(',');
  if (names.every((name) => name === 'docker' || name === 'containerd')) return names;
  throw new InvalidArgumentError('Expected docker, containerd, or both with a comma.');
}

function append(name: string, names: readonly string[]): readonly string[] {
  return [...names, name];
}
