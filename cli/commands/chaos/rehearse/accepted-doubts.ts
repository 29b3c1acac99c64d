/** The flag `--accept`. */
import { InvalidArgumentError } from 'commander';
import { DOUBT_KINDS } from '../../../../simulator/rehearsal/model/doubts.js';

/** Takes names, separated by commas, and adds them to those of earlier flags. */
export function parseAccepted(text: string, before: readonly string[] = []): readonly string[] {
  const names = text.split(',').map((name) => name.trim().replace(/\/$/, ''));
  const wrong = names.find((name) => !DOUBT_KINDS.some((kind) => kind === name.split('/')[0]));
  if (wrong !== undefined)
    throw new InvalidArgumentError(
      `Use a name that a report shows in brackets. It begins with one of: ${DOUBT_KINDS.join(', ')}.`,
    );
  return [...before, ...names];
}
