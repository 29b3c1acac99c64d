/** Connects a command that changes a stack. */
import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import type { StackApi } from '../../../compose/deploy/stack-api.js';
import { StackLock } from '../../../compose/deploy/stack-lock.js';
import { ForegroundClock } from '../../../runtime/process/clock.js';
import { type ClusterOptions, reporter, withApi } from './stack-session.js';

interface LockFlags extends ClusterOptions {
  readonly timeout: number;
  readonly dryRun?: boolean;
}

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** `work` acquires the lock. It is also released at Ctrl-C, so that the next command need not wait for it to expire. */
export const withLock = (
  stack: string,
  flags: LockFlags,
  work: (api: StackApi, lock: StackLock) => Promise<void>,
): Promise<void> =>
  withApi(stack, flags, async (api) => {
    const holder = `process ${process.pid} on ${hostname()} (${randomUUID().slice(0, 8)})`;
    const lock = new StackLock(api, stack, {
      holder,
      timeoutMs: flags.timeout,
      clock: new ForegroundClock(),
      reporter,
    });
    const onSignal = (signal: NodeJS.Signals) => void lock.release().then(() => process.kill(process.pid, signal));
    for (const signal of SIGNALS) process.once(signal, onSignal);
    try {
      await work(api, lock);
    } finally {
      for (const signal of SIGNALS) process.off(signal, onSignal);
      await lock.release();
    }
  });

/** Runs `work` while no other command changes the stack. */
export const withLockedApi = (stack: string, flags: LockFlags, work: (api: StackApi) => Promise<void>): Promise<void> =>
  withLock(stack, flags, async (api, lock) => {
    if (!flags.dryRun) await lock.acquire();
    await work(api);
  });
