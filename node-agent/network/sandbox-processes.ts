/**
 * Whether the processes of sandboxes are this machine's. An engine in a machine or container of its own counts its processes otherwise: the number would be somebody else's
 * here, and the agent can't join such pods.
 */
import { readlink } from 'node:fs/promises';
import { type Clock, sleep } from '../../runtime/process/clock.js';

const START_MS = 3_000;
const START_POLL_MS = 10;

const programOfProcess = (pid: number): Promise<string> => readlink(`/proc/${pid}/exe`).catch(() => '');

export class SandboxProcesses {
  /** One that was found settles it: pods on the engine's own network can't be reached from other machines, so no single pod's fate may send all later ones there. */
  #place: 'here' | 'elsewhere' | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly programOf = programOfProcess,
  ) {}

  get areElsewhere(): boolean {
    return this.#place === 'elsewhere';
  }

  /** Waits, since one that has just begun is still the program that starts containers. */
  async isHere(pid: number): Promise<boolean> {
    for (let waitedMs = 0; waitedMs < START_MS; waitedMs += START_POLL_MS) {
      if ((await this.programOf(pid)).endsWith('/pause')) {
        this.#place = 'here';
        return true;
      }
      await sleep(this.clock, START_POLL_MS);
    }
    return false;
  }

  /** Throws one line where it isn't. `isRunning` asks the engine. */
  async assertHere(pid: number, isRunning: () => Promise<boolean>): Promise<void> {
    if (await this.isHere(pid)) return;
    if (!(await isRunning())) throw new Error('the sandbox has ended before it had its network');
    this.#place ??= 'elsewhere';
    throw new Error(
      this.areElsewhere
        ? 'the processes of the Docker Engine are not on this machine, so pods get its own network'
        : `the sandbox has not begun after ${START_MS / 1_000} s`,
    );
  }
}
