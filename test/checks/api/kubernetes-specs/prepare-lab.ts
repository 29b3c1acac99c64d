/** Gives a lab what the specs expect from the internet: DNS, images and a registry. */
import { execFile, execFileSync, spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import type { Progress } from '../../../../server/process/progress.js';
import { unpackPackage } from '../../../../tools/debian-package.js';
import { controlPlaneAddress } from '../../../../tools/lab/addresses.js';
import type { Lab } from '../../../../tools/lab/lab.js';
import type { LabMachine, LabRuntime, WorkerOptions } from '../../../../tools/lab/lab-machine.js';
import { loadStandInImages, type StandInImage } from '../../../harness/lab/stand-in-images.js';
import { cachedDirectory } from '../../../harness/platforms/debian-root.js';
import type { SpecTarget } from './run-specs.js';
import { PULLED_IMAGES, REGISTRY } from './spec-images.js';

export const WORKER_OPTIONS: WorkerOptions = {
  kubeletPort: 10250,
  resolver: controlPlaneAddress,
  privateDirectories: ['/mnt', '/tmp', '/var/lib'],
};

/** The conformance specs whose pods have the pull policy Always. */
const PULLING = /ImageVolume|Projected PodCertificate/;

/** The process ends with its machine. */
function startOn({ pid }: LabMachine, ...command: readonly string[]): void {
  spawn('nsenter', ['-a', '-t', pid!, ...command], { stdio: ['ignore', 'ignore', 'inherit'] });
}

export async function prepareLab(
  lab: Lab,
  runtime: LabRuntime,
  specs: readonly string[],
  images: readonly StandInImage[],
  progress: Progress,
): Promise<void> {
  startOn(lab.controlPlane, process.execPath, path.join(import.meta.dirname, 'empty-resolver.js'), controlPlaneAddress);
  await progress.step('Loading images', () => loadStandInImages(images, lab.machines, runtime, progress));
  if (specs.some((spec) => PULLING.test(spec))) await progress.step('Starting registries', () => startRegistries(lab));
}

/** The machines' registries share one directory, which the first machine's Docker fills. */
async function startRegistries({ controlPlane, machines }: Lab): Promise<void> {
  const unpacked = await cachedDirectory('docker-registry', (into) =>
    unpackPackage(into, { name: 'docker-registry', suite: 'bookworm', withDependencies: false }),
  );
  const file = path.join(controlPlane.directory, 'registry.json');
  const storage = { filesystem: { rootdirectory: path.join(controlPlane.directory, 'registry') } };
  writeFileSync(file, JSON.stringify({ version: '0.1', log: { level: 'error' }, http: { addr: REGISTRY }, storage }));
  const wait = `until busybox wget -q -Y off --spider http://${REGISTRY}/; do sleep 1; done`;
  for (const machine of machines) {
    // It logs every missing image as an error.
    startOn(
      machine,
      'sh',
      '-c',
      'exec "$0" serve "$1" 2> /dev/null',
      path.join(unpacked, 'usr', 'bin', 'docker-registry'),
      file,
    );
    await promisify(execFile)('nsenter', ['-a', '-t', machine.pid!, 'timeout', '60', 'sh', '-c', wait]);
  }
  const docker = new Docker(machines[0]!.docker);
  for (const name of PULLED_IMAGES) {
    const authconfig = { username: '', password: '', serveraddress: REGISTRY };
    const output = await text(await docker.getImage(name).push({ authconfig }));
    if (output.includes('"error"')) throw new Error(`failed to push ${name}: ${output.trim().split('\n').at(-1)}`);
  }
}

export function targetOf({ controlPlane, machines, kubeconfig, network }: Lab): SpecTarget {
  const logs = [controlPlane, ...machines].map(({ plan, directory }) => [
    `${plan.name}.log`,
    path.join(directory, 'log'),
  ]);
  return {
    entering: ['nsenter', '-a', '-t', controlPlane.pid!],
    directory: controlPlane.directory,
    kubeconfig,
    nodes: machines.length,
    // kubectl uses no HTTP proxy for a loopback address, so the spec of proxies would skip.
    server: `https://${controlPlaneAddress}:${network.apiPort}`,
    logs: Object.fromEntries(logs),
  };
}

/** Each pair of machines becomes a zone. */
export function assignZones({ machines, kubeconfig }: Lab, kubectl: string): void {
  for (const [index, { plan }] of machines.entries()) {
    const label = `topology.kubernetes.io/zone=zone-${Math.floor(index / 2)}`;
    execFileSync(kubectl, ['--kubeconfig', kubeconfig, '--cache-dir=', 'label', 'node', plan.name, label]);
  }
}
