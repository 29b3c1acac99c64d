/** Runs the command of a probe or hook in a CRI runtime's container. */
import { RuntimeError } from '../containers/container-runtime.js';
import { type CriClient, isKind } from './cri-client.js';
import { cri } from './methods.js';

const OUTPUT_BYTES_MAX = 16_384;
/** The runtime kills the command at the timeout, and needs a moment to report that. */
const KILL_MS = 2_000;
const NOT_STARTED = /OCI runtime exec failed: .*/s;

/** Returns the first 16 KiB of stdout followed by stderr. The timeout is rounded up to seconds. */
export async function execSync(client: CriClient, id: string, command: readonly string[], timeoutMs: number) {
  const timeoutSeconds = Math.min(2 ** 31, Math.max(1, Math.ceil(timeoutMs / 1_000)));
  try {
    const deadlineMs = timeoutSeconds * 1_000 + KILL_MS;
    const {
      stdout,
      stderr,
      exitCode = 0,
    } = await client.call(cri.execSync, { id, command, timeoutSeconds }, { deadlineMs });
    const output = Buffer.concat([stdout, stderr].flatMap((bytes) => bytes?.subarray(0, OUTPUT_BYTES_MAX) ?? []));
    return { exitCode, output: output.toString('utf8', 0, OUTPUT_BYTES_MAX) };
  } catch (error) {
    const quoted = `[${command.map((word) => JSON.stringify(word)).join(' ')}]`;
    if (isKind(error, 'timeout')) throw new RuntimeError('timeout', `command ${quoted} timed out`);
    const [notStarted] = NOT_STARTED.exec((error as Error).message) ?? [];
    throw notStarted ? new RuntimeError('start-failed', notStarted) : error;
  }
}
