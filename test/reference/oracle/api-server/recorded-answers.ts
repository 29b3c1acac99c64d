/** Files of kube-apiserver's answers. A sequence is found by a hash of its requests, so a changed one has no answers. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { root } from '../../../harness/source-rules.js';
import type { Answer } from './answer.js';
import { generateSequences } from './generated-sequences.js';
import type { Sequence } from './sequence.js';

export const SAMPLE_FILE = path.join(root, 'test/reference/oracle/api-server/answers.json.br');

/** Two rounds over all kinds: one without the webhook, and one with it. */
export const sampleSequences = (): Sequence[] => generateSequences(1, 1_500);

const keyOf = (sequence: Sequence): string =>
  createHash('sha256').update(JSON.stringify(sequence)).digest('base64url').slice(0, 12);

/** Returns undefined unless the file has the answers to all sequences. */
export function readAnswers(file: string, sequences: readonly Sequence[]): Map<Sequence, Answer[]> | undefined {
  if (!existsSync(file)) return undefined;
  const recorded = JSON.parse(brotliDecompressSync(readFileSync(file)).toString()) as Record<string, Answer[]>;
  const answers = new Map(sequences.map((sequence) => [sequence, recorded[keyOf(sequence)]!]));
  return [...answers.values()].every(Boolean) ? answers : undefined;
}

export function writeAnswers(file: string, answers: ReadonlyMap<Sequence, Answer[]>): void {
  const entries = [...answers].map(([sequence, list]) => [keyOf(sequence), list] as const);
  const text = JSON.stringify(Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1))));
  writeFileSync(file, brotliCompressSync(text, { params: { [constants.BROTLI_PARAM_QUALITY]: 5 } }));
}
