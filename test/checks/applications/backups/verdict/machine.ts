/** A lab machine with its own Docker Engine and its own clock, which runs the build under test. */
import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import Docker from 'dockerode';
import { writeFileAtomicSync } from '../../../../../runtime/process/atomic-file.js';
import type { BareLab } from '../../../../../tools/lab/bare-lab.js';
import { barePlan, LabMachine } from '../../../../../tools/lab/lab-machine.js';
import { waitFor } from '../../../../harness/deadlines.js';
import { ensureTestImage } from '../../../../harness/cluster/images.js';
import { type CommandOutcome, runOn } from '../../../../harness/lab/machine-commands.js';
import { noUpstream } from '../../../../harness/cluster/troupe-process.js';

export interface Programs {
  /** The root of the checkout whose bundle is tested. */
  readonly troupe: string;
  readonly resticDirectory: string;
  readonly faketimeLibrary: string;
}

export const DATA = '/var/lib/troupe';
const HOME = '/var/lib/operator';
const DAY_MS = 86_400_000;

export class Machine {
  readonly lab: LabMachine;
  #daysAhead = 0;

  /** `number` starts at 1, and gives the machine its name and address. */
  constructor(
    lab: BareLab,
    number: number,
    private readonly programs: Programs,
  ) {
    this.lab = new LabMachine(barePlan(number, { hasEngine: true }), lab, () => {});
    this.setClock(0);
  }

  get nowMs(): number {
    return Date.now() + this.#daysAhead * DAY_MS;
  }

  /** Also affects running processes, within a second. restic and the containers keep the real time. */
  setClock(daysAhead: number): void {
    this.#daysAhead = daysAhead;
    writeFileAtomicSync(this.#clockFile, `+${daysAhead}d\n`, 0o644);
  }

  /** Waits for the boot, and loads the pods' image. */
  async ready(): Promise<void> {
    await waitFor(() => this.lab.pid !== undefined);
    const docker = new Docker(this.lab.docker);
    await waitFor(() => docker.ping().catch(() => false));
    await ensureTestImage(docker);
    mkdirSync(this.lab.fileIn(HOME), { recursive: true });
  }

  async startTroupe(): Promise<void> {
    await this.run(`up --detach --no-dashboard --runtime docker --data ${DATA}`, ...noUpstream);
  }

  async cutPower(): Promise<void> {
    process.kill(Number(this.lab.pid), 'SIGKILL');
    await waitFor(() => this.lab.pid === undefined);
  }

  /** `file` is below /var/lib. */
  writeFile(file: string, content: string): void {
    mkdirSync(path.dirname(this.lab.fileIn(file)), { recursive: true });
    writeFileSync(this.lab.fileIn(file), content);
  }

  /** Runs `troupe` as the cluster's administrator. `line` is split at spaces. */
  attempt(line: string, ...words: readonly string[]): Promise<CommandOutcome> {
    const environment = {
      HOME,
      KUBECONFIG: `${DATA}/admin.kubeconfig`,
      TROUPE_RESTIC_DIR: this.programs.resticDirectory,
      LD_PRELOAD: this.programs.faketimeLibrary,
      FAKETIME_TIMESTAMP_FILE: this.#clockFile,
      FAKETIME_CACHE_DURATION: '1',
      FAKETIME_DONT_FAKE_MONOTONIC: '1',
    };
    return runOn(this.lab.withEnvironment(environment, this.programs.troupe), ...line.split(' '), ...words);
  }

  /** Like `attempt`, but returns standard output, and rejects if the command fails. */
  async run(line: string, ...words: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.attempt(line, ...words);
    if (code !== 0) throw new Error(`troupe ${line} exited with ${code}: ${stdout}${stderr}`);
    return stdout;
  }

  async json<T>(line: string): Promise<T> {
    return JSON.parse(await this.run(`${line} -o json`)) as T;
  }

  async apply(objects: readonly object[]): Promise<void> {
    this.writeFile(`${HOME}/objects.json`, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }));
    await this.run(`k apply -f ${HOME}/objects.json`);
  }

  get #clockFile(): string {
    return path.join(this.lab.directory, 'clock');
  }
}
