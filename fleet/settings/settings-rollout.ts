/** Rolls new settings out to one control-plane node at a time, and rolls back if a process fails to start with them. */
import { Pending, type Wait, waitFor } from '../../client/wait-for.js';
import type { Clock } from '../../runtime/process/clock.js';
import type { FleetSettings } from '../../schemas/fleet/settings.js';
import { commandLine } from '../../server/process/command-line.js';
import { settingCatalog } from './setting-flags.js';
import { changedFlags } from './process-settings.js';
import type { SettingsStatus } from './settings-client.js';

const pollMs = 200;
const readyTimeoutMs = 120_000;
/** Most restarts take less. */
const QUIET_MS = 10_000;

interface RolloutPorts {
  readonly clock: Clock;
  readonly push: (machine: string, settings: FleetSettings) => Promise<void>;
  readonly status: (machine: string) => Promise<SettingsStatus>;
  readonly print: (line: string) => void;
}

/** Resolves when all `machines` run with `next`. Rejects with the cause and the state that the cluster is left in. */
export async function rollOut(
  machines: readonly string[],
  before: FleetSettings,
  next: FleetSettings,
  ports: RolloutPorts,
): Promise<void> {
  const roles = changedFlags(before, next).flatMap((flag) => settingCatalog().get(flag)?.roles ?? []);
  for (const [index, machine] of machines.entries()) {
    ports.print(`Applying revision ${next.revision} on ${machine} …`);
    const failure = await applyOn(machine, next, roles, ports);
    if (failure === undefined) continue;
    const restored = { ...before, revision: next.revision + 1, changedOn: next.changedOn };
    for (const touched of machines.slice(0, index + 1).toReversed()) await applyOn(touched, restored, roles, ports);
    throw new Error(`the previous settings were restored, because ${failure}`);
  }
}

/**
 * Returns the error of a process that exits. A slow process causes no rollback, because it may already have used a new
 * key.
 */
async function applyOn(
  machine: string,
  settings: FleetSettings,
  roles: readonly string[],
  { clock, push, status, print }: RolloutPorts,
): Promise<string | undefined> {
  const describe = (cause: string): string =>
    `failed to apply revision ${settings.revision} on ${machine}: ${cause}. \`${commandLine('settings')}\` shows the state of each node`;
  const unfinished = (cause: string): Error => new Error(describe(cause));
  await push(machine, settings).catch((error: Error) => {
    throw unfinished(error.message);
  });
  const affected = (lines: Readonly<Record<string, string>>) =>
    Object.entries(lines).find(([role]) => roles.includes(role));
  const wait: Wait = {
    deadlineMs: readyTimeoutMs,
    intervalMs: pollMs,
    clock,
    quietMs: QUIET_MS,
    onProgress: (reason) => print(`  waiting for ${machine}: ${reason}`),
    timeoutMessage: describe,
  };
  return waitFor(wait, async () => {
    const now = await status(machine).catch(() => undefined);
    if (now && (now.settings.revision !== settings.revision || now.settings.changedOn !== settings.changedOn))
      throw unfinished(`the settings were changed concurrently on ${now.settings.changedOn}`);
    const [failed, pending] = now ? [affected(now.failed), affected(now.pending)] : [];
    if (failed) return `the ${failed[0]} on ${machine} did not start: ${failed[1]}`;
    if (now && !pending) return undefined;
    return new Pending(pending ? `the ${pending[0]} is not ready (${pending[1]})` : 'the node is not responding');
  });
}
