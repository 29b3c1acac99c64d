/** A real node with Compose projects beside it, which can be destroyed and restored under another hostname. */
import { execFile } from 'node:child_process';
import { realpathSync } from 'node:fs';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { shellWord } from '../../../../schemas/text/shell-word.js';
import { ensureTestImage } from '../../../harness/cluster/images.js';
import { newDataDirectory, noUpstream, troupeEntryPoint } from '../../../harness/cluster/troupe-process.js';
import { until } from '../../../harness/deadlines.js';
import { provideRestic } from '../../../harness/programs/backup-programs.js';

const WAIT_MS = 180_000;

export interface Outcome {
  readonly code: number;
  /** Both outputs. */
  readonly output: string;
}

export class ProjectMachine {
  readonly home = realpathSync(newDataDirectory());
  /** Relative to `home`. */
  #data = '';
  #hostname = 'first';

  async start(data: string): Promise<void> {
    await Promise.all([provideRestic(), ensureTestImage(new Docker())]);
    this.#data = data;
    await this.ok(`troupe up --detach --runtime docker --api 127.0.0.1:0 ${noUpstream.join(' ')} --data $DATA`);
  }

  /** Runs a script in `home`, where `troupe` is a command, and `$DATA` the data directory. */
  async run(script: string): Promise<Outcome> {
    const troupe = `troupe() { ${shellWord(process.execPath)} ${shellWord(troupeEntryPoint)} "$@"; }`;
    const DATA = `${this.home}/${this.#data}`;
    const env = { ...process.env, DATA, KUBECONFIG: `${DATA}/admin.kubeconfig`, DOCKER_BUILDKIT: '0' };
    const args = ['-u', 'sh', '-ec', `exec 2>&1; hostname ${this.#hostname}; ${troupe}; ${script}`];
    const { code = 0, stdout }: { code?: number; stdout: string } = await promisify(execFile)('unshare', args, {
      cwd: this.home,
      env,
    }).catch((error: { code: number; stdout: string }) => error);
    return { code, output: stdout.trim() };
  }

  async ok(script: string): Promise<string> {
    const { code, output } = await this.run(script);
    if (code !== 0) throw new Error(`${script} failed: ${output}`);
    return output;
  }

  /** Repeats the script until it succeeds. */
  async eventually(script: string): Promise<string> {
    return (
      await until(
        () => this.run(script),
        ({ code }) => code === 0,
        WAIT_MS,
      )
    ).output;
  }

  write(file: string, content: object): Promise<string> {
    return this.ok(`mkdir -p $(dirname ${file}); printf %s ${shellWord(JSON.stringify(content))} > ${file}`);
  }

  /** Removes the cluster. The next commands run on a machine with this name and data directory. */
  async replace(hostname: string, data: string): Promise<void> {
    await this.ok('troupe down --purge --yes --data $DATA; rm -rf $DATA');
    [this.#hostname, this.#data] = [hostname, data];
  }

  async remove(): Promise<void> {
    await this.run(`troupe down --purge --yes --data $DATA; rm -rf --one-file-system ${this.home}`);
  }
}
