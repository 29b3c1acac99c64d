/** Watches the cluster's rollout on a control-plane node. The code that acts on it is loaded once there is one. */
import { sleep } from '../../runtime/process/clock.js';
import type { RolloutServer, RolloutServerDependencies } from './rollout-server.js';
import type { Rollout } from './rollout.js';

const RETRY_MS = 1_000;
const WATCH_SECONDS = 300;

export class RolloutWatch {
  server: RolloutServer | undefined;

  constructor(private readonly deps: RolloutServerDependencies) {}

  /** Resolves after `signal` has aborted. */
  async run(signal: AbortSignal): Promise<void> {
    const { records, clock, logger } = this.deps;
    while (!signal.aborted)
      try {
        await records(async (stored) => {
          const { value, version } = await stored.list<Rollout>('rollout');
          if (value[0]) this.server ??= new (await import('./rollout-server.js')).RolloutServer(this.deps, signal);
          const seconds = await this.server?.sync(value[0], stored);
          await stored.waitForChange(version, seconds ?? WATCH_SECONDS, 'rollout');
        });
      } catch (error) {
        logger.debug({ error: (error as Error).message }, 'failed to watch the rollout');
        await sleep(clock, RETRY_MS);
      }
  }
}
