/** `rollout`: dispatches to its subcommands. */
import type { Session } from '../../../client/session.js';

export interface RolloutOptions {
  readonly watch: boolean;
  readonly timeout?: string;
  readonly toRevision: number;
}

export async function rollout(
  session: Session,
  command: string,
  args: readonly string[],
  { watch, timeout, toRevision }: RolloutOptions,
): Promise<number> {
  if (command === 'status')
    return (await import('./rollout-status.js')).rolloutStatus(session, args, { watch, timeout });
  if (timeout !== undefined) throw new Error('error: --timeout applies only to rollout status');
  const { history, restart, setPaused, undo } = await import('./rollout-changes.js');
  if (command === 'history') return history(session, args);
  if (command === 'restart') return restart(session, args);
  if (command === 'undo') return undo(session, args, toRevision);
  if (command === 'pause' || command === 'resume') return setPaused(session, args, command === 'pause');
  throw new Error(`error: rollout ${command} is not supported; use status, history, undo, restart, pause or resume`);
}
