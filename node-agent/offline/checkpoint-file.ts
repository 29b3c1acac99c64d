/** The format of the files that an agent starts from. A checksum rejects a file that is damaged but still valid JSON. */
import { hash } from 'node:crypto';
import { readFile } from 'node:fs/promises';

/** Is called with a file that exists but cannot be used, and the cause. */
export type ReportDamage = (file: string, cause: string) => void;

export function serializeCheckpoint(checkpoint: object): { readonly text: string; readonly sha256: string } {
  const json = JSON.stringify(checkpoint);
  const sha256 = hash('sha256', json);
  return { text: `{"sha256":"${sha256}","checkpoint":${json}}`, sha256 };
}

/** Never rejects. */
export async function readCheckpoint<T extends object>(
  file: string,
  reportDamage: ReportDamage,
): Promise<{ readonly checkpoint: T; readonly sha256: string } | 'missing' | 'damaged'> {
  try {
    const { sha256, checkpoint }: { sha256: string; checkpoint: T } = JSON.parse(await readFile(file, 'utf8'));
    if (checkpoint !== undefined && sha256 === serializeCheckpoint(checkpoint).sha256) return { checkpoint, sha256 };
    reportDamage(file, 'checksum mismatch');
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return 'missing';
    // The parser's message quotes the file, which may hold a Secret.
    reportDamage(file, code ?? 'invalid JSON');
  }
  return 'damaged';
}
