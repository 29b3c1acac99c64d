/** A lab machine for recording and replaying. Its host name, address and paths are the same in every run. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { buildBusyboxImage } from '../../../node-agent/containers/docker/local-image.js';
import { dockerOptions } from '../../../node-agent/containers/docker-address.js';
import type { LabMachine } from '../../../tools/lab/lab-machine.js';
import { until, waitFor } from '../deadlines.js';
import { ensureTestImage } from '../cluster/images.js';
import { runOn } from '../lab/machine-commands.js';
import { noUpstream } from '../cluster/troupe-process.js';
import type { StoredObject } from './release.js';

/** Declares `/cache` as a VOLUME. */
export const VOLUME_IMAGE = 'troupe/test-volume:1';

export class ReleaseMachine {
  constructor(
    readonly lab: LabMachine,
    private readonly environment: Readonly<Record<string, string>> = {},
  ) {}

  /** The same machine, with the kubeconfig in `directory`. */
  clientOf(directory: string): ReleaseMachine {
    return new ReleaseMachine(this.lab, { ...this.environment, KUBECONFIG: `${directory}/admin.kubeconfig` });
  }

  /** `line` is split at spaces. Returns standard output, and rejects if the command fails. */
  async troupe(line: string, ...words: readonly string[]): Promise<string> {
    const machine = this.lab.withEnvironment({ ...this.environment, DOCKER_HOST: 'unix:///run/docker.sock' });
    const { code, stdout, stderr } = await runOn(machine, ...line.split(' '), ...words);
    if (code !== 0) throw new Error(`troupe ${line} exited with ${code}: ${stdout}${stderr}`);
    return stdout;
  }

  /** Repeats the command until it succeeds. */
  async eventually(line: string, ...words: readonly string[]): Promise<string> {
    const attempt = () => this.troupe(line, ...words).catch(({ message }: Error) => ({ message }));
    return (await until(attempt, (result) => typeof result === 'string')) as string;
  }

  /** Starts the single-node cluster in `/var/lib/NAME`, and returns its client. */
  async up(name: string, flags: string): Promise<ReleaseMachine> {
    await this.troupe(`up --detach --no-dashboard --data /var/lib/${name} ${flags}`, ...noUpstream);
    return this.clientOf(`/var/lib/${name}`);
  }

  /** Retries, because a custom resource may come before its definition is served. */
  async apply(manifests: string): Promise<void> {
    writeFileSync(this.lab.fileIn('var/lib/manifests.yaml'), manifests);
    await this.eventually('k apply -f /var/lib/manifests.yaml');
  }

  /** Lists all objects from inside the machine's network. */
  async objects(): Promise<Map<string, StoredObject>> {
    const program = `
      const { allObjects } = await import('${import.meta.resolve('./all-objects.js')}');
      const { rawApi } = await import('${import.meta.resolve('../cluster/raw-api.js')}');
      console.log(JSON.stringify([...(await allObjects(rawApi(process.argv[1], { verifyServer: false })))]));`;
    const printed = await this.run(process.execPath, '--eval', program, this.environment['KUBECONFIG']!);
    return new Map<string, StoredObject>(JSON.parse(printed));
  }

  async run(...words: readonly string[]): Promise<string> {
    const options = { maxBuffer: 64 * 1_024 * 1_024 };
    return (await promisify(execFile)('nsenter', ['-a', '-t', this.lab.pid!, ...words], options)).stdout;
  }

  async cutPower(): Promise<void> {
    process.kill(Number(this.lab.pid), 'SIGKILL');
    await waitFor(() => this.lab.pid === undefined);
  }

  async loadImages(): Promise<void> {
    const docker = new Docker(dockerOptions(this.lab.docker));
    await waitFor(() => docker.ping().catch(() => false));
    await ensureTestImage(docker);
    await buildBusyboxImage(docker, VOLUME_IMAGE, { changes: ['VOLUME /cache'] });
  }

  /** Waits for a page, and returns it. */
  fetch(url: string): Promise<string> {
    return until(() => this.run('curl', '-fsm3', '--noproxy', '*', url).catch(() => ''), Boolean);
  }
}
