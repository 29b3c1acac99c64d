/** The recorded answers: a two-character fingerprint per batch of ten. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from '../../../harness/source-rules.js';

export const home = path.join(root, 'test/reference/oracle/kubernetes');
export const BATCH = 10;
const LINE = /.{160}/g;

/** Detects a wrong answer in a batch in all but one of 4,096 cases. */
export const fingerprint = (answers: readonly string[]): string =>
  createHash('sha256').update(answers.join('\0')).digest('base64url').slice(0, 2);

export function fingerprintsOf(answers: readonly string[]): string {
  const batches = Array.from({ length: answers.length / BATCH }, (_, i) => answers.slice(i * BATCH, (i + 1) * BATCH));
  return `${batches.map(fingerprint).join('').replace(LINE, '$&\n').trim()}\n`;
}

export function recordedFingerprints(name: string): readonly string[] {
  return readFileSync(path.join(home, 'answers', `${name}.txt`), 'utf8')
    .replaceAll('\n', '')
    .match(/../g)!;
}
