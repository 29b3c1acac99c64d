/** The file in which an agent records why the control plane refuses its registration, for `status` and `doctor`. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { writeFileAtomicSync } from '../../runtime/process/atomic-file.js';
import { isDuplicateRefusal } from '../../schemas/messages/node-identity.js';

const fileIn = (dataDirectory: string): string => path.join(dataDirectory, 'refusal');

const DUPLICATE_FIX =
  'If this machine is a copy, switch it off, or run `troupe reset` and `troupe join --name` with a new name. If it replaces the other, switch that one off and restart this one';

/** One line with the cause. Undefined unless the last registration was refused. */
export const readRefusal = (dataDirectory: string): string | undefined =>
  existsSync(fileIn(dataDirectory)) ? readFileSync(fileIn(dataDirectory), 'utf8').trim() : undefined;

/** Records the refusal, or removes it. */
export function recordRefusal(dataDirectory: string, refusal: Error | undefined): void {
  const line =
    refusal &&
    `failed to register the node: ${refusal.message}${isDuplicateRefusal(refusal) ? `. ${DUPLICATE_FIX}` : ''}`;
  try {
    if (line === readRefusal(dataDirectory)) return;
    if (line === undefined) rmSync(fileIn(dataDirectory), { force: true });
    else writeFileAtomicSync(fileIn(dataDirectory), `${line}\n`, 0o600);
  } catch {
    // A full disk must not stop the agent.
  }
}
