/** The restic tags of the form `key=value` that make a snapshot describe itself. Targets store them: never rename one. Pure. */
import { createHmac } from 'node:crypto';
import type { Position } from '../../../schemas/backups/backup-policy.js';

export type Labels = Readonly<Record<string, string | undefined>>;

export const formatLabels = (labels: Labels): string[] =>
  Object.entries(labels).flatMap(([key, value]) => (value === undefined ? [] : `${key}=${value}`));

export const parseLabels = (words: readonly string[]): Labels =>
  Object.fromEntries(words.filter((word) => word.includes('=')).map((word) => word.split('=', 2)));

export const formatPosition = ({ term, sequence }: Position): string => `${term}.${sequence}`;

export function parsePosition(text = ''): Position | undefined {
  const [, term, sequence] = /^(\d{1,15})\.(\d{1,15})$/.exec(text) ?? [];
  return term === undefined ? undefined : { term: Number(term), sequence: Number(sequence) };
}

/**
 * A worker can write any label into its volumes' repositories, so a position counts there only with this proof. The
 * space keeps it apart from every password, because no repository has one in its path.
 */
export const provePosition = (recoveryKey: string, repository: string, position: Position): string =>
  createHmac('sha256', recoveryKey)
    .update(`position ${repository} ${formatPosition(position)}`)
    .digest('hex')
    .slice(0, 32);
