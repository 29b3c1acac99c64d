/** Reads the tables of docs/reference/compose.md. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from './source-rules.js';

export const quoted = (cell = ''): string[] => [...cell.matchAll(/`([^`]+)`/g)].map(([, text]) => text!);

/** Returns the cells of the rows that start with code. */
export function rowsBelow(heading: string): string[][] {
  const page = readFileSync(path.join(root, 'docs', 'reference', 'compose.md'), 'utf8');
  const [section = ''] = page.split(`# ${heading}\n`)[1]!.split('\n#');
  return section.split('\n').flatMap((line) => (line.startsWith('| `') ? [line.split('|').slice(1)] : []));
}

export const codesBelow = (heading: string): string[] => rowsBelow(heading).flatMap(([code]) => quoted(code));
