/** Inspects the pods of a remote machine through its Docker Engine, which works while the uplink is cut. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { LabMachine } from '../../../../tools/lab/lab-machine.js';

const run = promisify(execFile);

const docker = async ({ directory }: LabMachine, ...words: readonly string[]): Promise<string> =>
  (await run('docker', ['--host', `unix://${directory}/docker.sock`, ...words], { timeout: 30_000 })).stdout.trim();

/** The IDs of all running containers, including sandboxes. */
export const runningContainers = async (machine: LabMachine): Promise<readonly string[]> =>
  (await docker(machine, 'ps', '--quiet')).split('\n').filter(Boolean).sort();

/** The ID of the pod's running container, which must be named `app`. */
export async function containerOf(machine: LabMachine, pod: string): Promise<string> {
  const labels = [`io.kubernetes.pod.name=${pod}`, 'io.kubernetes.container.name=app'];
  const id = await docker(machine, 'ps', '--quiet', ...labels.map((label) => `--filter=label=${label}`));
  assert.ok(id, `pod ${pod} is not running on ${machine.plan.name}`);
  return id;
}

/** Runs a shell script in the pod and returns its output. Rejects if it fails. */
export const runInPod = async (machine: LabMachine, pod: string, script: string): Promise<string> =>
  docker(machine, 'exec', await containerOf(machine, pod), 'sh', '-c', script);

/** Kills the pod's container, and returns the ID that it had. */
export const killContainer = async (machine: LabMachine, pod: string): Promise<string> =>
  docker(machine, 'kill', await containerOf(machine, pod));

/** Kills the pod's sandbox, as a restart of the engine does. */
export async function killSandbox(machine: LabMachine, pod: string): Promise<void> {
  const mode = await docker(
    machine,
    'inspect',
    '--format={{.HostConfig.NetworkMode}}',
    await containerOf(machine, pod),
  );
  await docker(machine, 'kill', mode.replace('container:', ''));
}

/** Runs curl in the machine's network namespace. */
export async function curlOn({ pid }: LabMachine, ...words: readonly string[]): Promise<string> {
  const curl = ['curl', '--silent', '--show-error', '--fail', '--noproxy', '*', '--max-time', '2', ...words];
  return (await run('nsenter', [`--net=/proc/${pid}/ns/net`, ...curl])).stdout.trim();
}
