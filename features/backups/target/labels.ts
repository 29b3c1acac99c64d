/** The restic tags of the form `key=value` that make a snapshot describe itself. Targets store them: never rename one. Pure. */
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
