/** Maintains the links to the logs of this agent's containers as they are created and removed. */
import type { HousekeepingContext } from '../node/lazy-housekeeping.js';
import { namesOfContainers } from '../pod/pod-facts.js';
import { isUsedByKubelet, type LoggedContainer, LogLinks, removeDeadLinks } from './log-links.js';

export interface LogLinkerDependencies {
  readonly agent: HousekeepingContext;
  /** The directory that log collectors read (`/var/log`), and the fallback if another kubelet uses it. */
  readonly roots: readonly [wanted: string, spare: string];
  /** Prints a line for the user. */
  readonly print: (line: string) => void;
}

export class LogLinker {
  #links: Promise<LogLinks> | undefined;

  constructor(private readonly deps: LogLinkerDependencies) {}

  /** Throws if the links cannot be created. */
  async sync(): Promise<void> {
    const { pods, runtime } = this.deps.agent;
    const containers: LoggedContainer[] = [];
    for (const actor of pods()) {
      for (const name of namesOfContainers(actor.pod)) {
        const { current, previous } = actor.container(name) ?? {};
        for (const state of [previous, current]) {
          const file = state && runtime.logFile?.(state.id);
          if (file) containers.push({ ...state, file });
        }
      }
    }
    this.#links ??= this.#open().catch((error: Error) => {
      this.#links = undefined;
      throw error;
    });
    await (await this.#links).sync(containers);
  }

  async #open(): Promise<LogLinks> {
    const { agent, roots, print } = this.deps;
    const [wanted, spare] = roots;
    const isTaken = wanted !== spare && (await isUsedByKubelet(wanted));
    if (isTaken)
      print(
        `Another kubelet writes its logs to ${wanted}/pods, so the links to Troupe's container logs are in ${spare}.`,
      );
    const root = isTaken ? spare : wanted;
    const engineDirectory = agent.runtime.logFile?.('');
    if (engineDirectory) await removeDeadLinks(root, engineDirectory);
    return new LogLinks(root);
  }
}
