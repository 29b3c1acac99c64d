/** Asks before `deploy` or `remove --purge` changes a cluster. */
import { confirm, isInteractive } from '../../../server/process/prompt.js';

/** Fails closed: without a terminal, only --yes confirms. */
export async function requireConfirmation(question: string, { yes }: { readonly yes?: boolean }): Promise<void> {
  if (yes) return;
  if (!isInteractive()) throw new Error('nothing was changed, because there is no terminal to confirm on: pass --yes');
  if (!(await confirm(question, false))) throw new Error('nothing was changed');
}
