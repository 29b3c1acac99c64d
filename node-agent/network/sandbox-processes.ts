/**
 * Detects whether sandbox processes are visible on this machine. An engine that runs in its own VM or container has a
 * separate PID namespace, so its PIDs would refer to unrelated processes here and the agent cannot connect its pods.
 */
import { readlink } from 'node:fs/promises';
import { type Clock, sleep } from '../../runtime/process/clock.js';

const START_MS = 3_000;
const START_POLL_MS = 10;

const programOfProcess = (pid: number): Promise<string> => readlink(`/proc/${pid}/exe`).catch(() => '');

export class SandboxProcesses {
  /**
   * One visible sandbox settles this permanently. Pods on the engine's own network are unreachable from other machines,
   * so a single failed pod must not divert all later pods there.
   */
  #location: 'here' | 'elsewhere' | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly executableOf = programOfProcess,
  ) {}

  get areRemote(): boolean {
    return this.#location === 'elsewhere';
  }

  /** Polls, because a sandbox that has just started is still running the container runtime's executable. */
  async isLocal(pid: number): Promise<boolean> {
    for (let waitedMs = 0; waitedMs < START_MS; waitedMs += START_POLL_MS) {
      if ((await this.executableOf(pid)).endsWith('/pause')) {
        this.#location = 'here';
        return true;
      }
      await sleep(this.clock, START_POLL_MS);
    }
    return false;
  }

  /** Throws a one-line error if the process is not visible. `isRunning` queries the engine. */
  async assertHere(pid: number, isRunning: () => Promise<boolean>): Promise<void> {
    if (await this.isLocal(pid)) return;
    if (!(await isRunning())) throw new Error('the sandbox exited before its network was set up');
    this.#location ??= 'elsewhere';
    throw new Error(
      this.areRemote
        ? "the container runtime's processes are not visible on this machine, so pods use its own network"
        : `the sandbox did not start within ${START_MS / 1_000} s`,
    );
  }
}
