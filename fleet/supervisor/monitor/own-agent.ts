/** Stands in for the supervisor inside a monitored agent. The only process to control is the agent itself. */
import { hash } from 'node:crypto';
import type { ProcessControl, ProcessSpec } from '../supervisor.js';

export interface OwnAgentPorts {
  /** Throws on a full disk. */
  readonly writeFiles: (spec: ProcessSpec) => void;
  readonly requestRestart: () => void;
  /** Stops the agent in a way that the monitor counts as a failure. */
  readonly fail: () => void;
}

/** Covers everything whose change needs a restart. Node's own flags are left out, because the agent has more of them. */
export function hashSpecs(specs: readonly ProcessSpec[]): string {
  return hash('sha256', JSON.stringify(specs.map(fixedPartOf)));
}

function fixedPartOf(spec: ProcessSpec): ProcessSpec {
  return { ...spec, args: spec.args.slice(spec.args.indexOf('node')), followed: undefined };
}

export class OwnAgent implements ProcessControl {
  #hasMatched = false;

  constructor(
    private readonly startHash: string,
    private readonly ports: OwnAgentPorts,
  ) {}

  async run(specs: readonly ProcessSpec[]): Promise<void> {
    const { writeFiles, requestRestart, fail } = this.ports;
    // A mismatch at the start would cause endless restarts. After three failures, the supervisor takes over.
    if (hashSpecs(specs) !== this.startHash) return this.#hasMatched ? requestRestart() : fail();
    this.#hasMatched = true;
    try {
      for (const spec of specs) writeFiles(spec);
    } catch {
      requestRestart(); // The next start gets the followed values as arguments.
    }
  }

  async restart(name: string): Promise<void> {
    if (name === 'node') this.ports.requestRestart();
  }

  /** The agent's own cleanups stop it. */
  async stop(): Promise<void> {}

  kill(): never {
    throw new Error('only the monitor can kill the agent');
  }

  halt(): never {
    throw new Error('a worker has no server to halt');
  }

  exitsOf(): number {
    return 0;
  }
}
