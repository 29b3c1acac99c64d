/** Persists the desired pods, so that the agent can start without the control plane. */
import { readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { writeFileAtomic } from '../../runtime/process/atomic-file.js';
import { ensureDirectory } from '../../runtime/process/make-directory.js';
import type { DesiredPods } from '../../schemas/messages/node-link.js';
import type { ReportDamage } from '../offline/checkpoint-file.js';
import { isSpare } from '../../schemas/kinds/pod/spares.js';

export interface AgentState {
  /** Returns undefined if nothing was saved or the saved state is unreadable. */
  load(): Promise<DesiredPods | undefined>;
  save(desired: DesiredPods): Promise<void>;
}

/**
 * Makes the next agent accept the pods of a control plane with any store generation. The saved pods keep running until
 * then. Only for a stopped agent.
 */
export async function forgetStorePosition(state: AgentState): Promise<void> {
  const saved = await state.load();
  if (!saved) return;
  const pods = saved.pods.map((pod) => ({ ...pod, metadata: { ...pod.metadata, resourceVersion: '' } }));
  await state.save({ storeGeneration: 0, revision: 0, pods });
}

/** Spares are kept apart, because after a rollback an earlier agent would start them. */
type SavedPods = DesiredPods & { readonly spares?: DesiredPods['pods'] | undefined };

/** For simulated nodes, which share their process with the control plane. */
export class MemoryAgentState implements AgentState {
  #saved: DesiredPods | undefined;

  async load(): Promise<DesiredPods | undefined> {
    return this.#saved;
  }

  async save(desired: DesiredPods): Promise<void> {
    this.#saved = desired;
  }
}

/**
 * Stores the state in one JSON file that is replaced atomically. Saves are serialized, and only the newest pending one
 * is written.
 */
export class FileAgentState implements AgentState {
  #writing: Promise<void> = Promise.resolve();
  #waiting: { desired: DesiredPods; readonly written: Promise<void> } | undefined;

  constructor(
    private readonly path: string,
    private readonly reportDamage?: ReportDamage,
  ) {}

  async load(): Promise<DesiredPods | undefined> {
    try {
      const { spares, ...desired } = JSON.parse(await readFile(this.path, 'utf8')) as SavedPods;
      return spares ? { ...desired, pods: [...desired.pods, ...spares] } : desired;
    } catch (error) {
      const { code = 'invalid JSON' } = error as NodeJS.ErrnoException;
      if (code !== 'ENOENT') this.reportDamage?.(this.path, code);
      return undefined;
    }
  }

  save(desired: DesiredPods): Promise<void> {
    if (this.#waiting) {
      this.#waiting.desired = desired;
      return this.#waiting.written;
    }
    const written = this.#writing.then(() => {
      const newest = this.#waiting?.desired ?? desired;
      this.#waiting = undefined;
      return this.#write(newest);
    });
    this.#waiting = { desired, written };
    this.#writing = written.catch(() => undefined);
    return written;
  }

  async #write(desired: DesiredPods): Promise<void> {
    ensureDirectory(dirname(this.path), 0o700);
    const { pods = [], spares } = Object.groupBy(desired.pods, (pod) => (isSpare(pod.metadata) ? 'spares' : 'pods'));
    await writeFileAtomic(this.path, JSON.stringify({ ...desired, pods, spares } satisfies SavedPods), 0o600);
  }
}
