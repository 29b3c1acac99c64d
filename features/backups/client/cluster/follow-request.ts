/** Creates a BackupRun or a VolumeTransfer, and shows its progress until it ends. */
import { isDeepStrictEqual } from 'node:util';
import { type ClusterClient, ServerError } from '../../../../client/cluster-client.js';
import { retryRequests } from '../../../../client/retry-requests.js';
import { ForegroundClock, sleep } from '../../../../runtime/process/clock.js';
import { SystemRandom } from '../../../../runtime/process/random.js';
import { type Backup, hasEnded } from '../../../../schemas/backups/backup.js';
import { BACKUP_API_VERSION } from '../../../../schemas/backups/backup-policy.js';
import type { VolumeTransfer, VolumeTransferSpec } from '../../../../schemas/backups/volume-transfer.js';
import { followUpLine } from '../../../../server/process/command-line.js';
import { stderr } from '../../../../server/process/terminal.js';
import { ignoreCodes, listItems } from './list-items.js';
import { backupPath } from './read-backups.js';

type Request = Backup | VolumeTransfer;

const clock = new ForegroundClock();
const POLL_MS = 250;
/** Five minutes, in which a machine can reboot. */
const FAILED_POLLS_MAX = 1_200;
/** How soon a line is printed that differs from the last only in its numbers, or not at all. */
const PROGRESS_GAP_MS = 3_000;
const REMINDER_MS = 30_000;

/** The name is chosen here, so that a retry after a lost response cannot restore twice. */
export async function createRequest<T extends Request>(
  client: ClusterClient,
  namespace: string,
  spec: T['spec'],
): Promise<T> {
  const [kind, prefix] = 'action' in spec ? ['VolumeTransfer', spec.action.toLowerCase()] : ['BackupRun', 'manual'];
  const [path, name] = [
    backupPath(`${kind.toLowerCase()}s`, namespace),
    `${prefix}-${new SystemRandom().bytes(5).toHex()}`,
  ];
  const body = { apiVersion: BACKUP_API_VERSION, kind, metadata: { name }, spec };
  const show = progressPrinter();
  const create = async (): Promise<T> => {
    // The client's own retries are silent, and take half a minute while the store is full.
    const created = client.json<T>('POST', path, { body, retry: 'throttled' }).catch((error: Error) => {
      if (error instanceof ServerError && error.status.code === 503) show(`Retrying: ${error.message}`);
      throw error;
    });
    return (await created.catch(ignoreCodes(409))) ?? client.get<T>(`${path}/${name}`);
  };
  return retryRequests(create).catch((error: Error) => {
    if (prefix !== 'restore' || !error.message.includes(`namespaces "${namespace}" not found`)) throw error;
    throw new Error(
      `namespace ${namespace} does not exist: restore it with its volumes by running \`${followUpLine('restore', ['--namespace', namespace])}\``,
    );
  });
}

/** Returns the complete request. Throws one line that begins with `operation`, such as `the backup`. */
export async function followRequest<T extends Request>(
  client: Pick<ClusterClient, 'get'>,
  { kind, metadata: { namespace = '', name } }: T,
  operation: string,
  pause: (ms: number) => Promise<void> = (ms) => sleep(clock, ms),
): Promise<T> {
  const command = (verb: string) => `\`${followUpLine('k', [verb, kind.toLowerCase(), name, '-n', namespace])}\``;
  stderr.line(`Waiting for ${operation}. Ctrl-C does not cancel it, but ${command('delete')} does.`);
  const show = progressPrinter();
  for (let failures = 0; ; await pause(POLL_MS)) {
    const found = await client
      .get<T>(`${backupPath(`${kind.toLowerCase()}s`, namespace)}/${name}`)
      .catch((error: Error) => error);
    if (found instanceof Error) {
      const code = found instanceof ServerError ? found.status.code : undefined;
      if (found instanceof ServerError && code === 404 && found.message.includes(name))
        throw new Error(
          `cannot follow ${operation}: its ${kind} was deleted, which cancels it unless it was finishing`,
        );
      if (code === 401 || code === 403 || ++failures > FAILED_POLLS_MAX)
        throw new Error(`cannot follow ${operation}, which continues: ${found.message}. See ${command('get')}`);
      show('Waiting for the API server');
      continue;
    }
    failures = 0;
    const { phase, message = 'Waiting for the controller' } = found.status ?? {};
    if (phase === 'Complete') return found;
    if (phase === 'Failed') throw new Error(`${operation} failed: ${message}`);
    show(phase === 'Undoing' ? `Undoing: ${message}` : message);
  }
}

export function progressPrinter(): (text: string) => void {
  const startMs = clock.monotonic();
  const stepOf = (text: string) => text.replace(/\d+/g, '');
  let shown = { text: '', atMs: 0 };
  return (text) => {
    const atMs = clock.monotonic() - startMs;
    if (
      stepOf(text) === stepOf(shown.text) &&
      atMs - shown.atMs < (text === shown.text ? REMINDER_MS : PROGRESS_GAP_MS)
    )
      return;
    stderr.line(`  ${text} (${Math.round(atMs / 1_000)} s)`);
    shown = { text, atMs };
  };
}

export const activeTransfers = async (client: ClusterClient, namespace?: string): Promise<VolumeTransfer[]> =>
  (await listItems<VolumeTransfer>(client, backupPath('volumetransfers', namespace))).filter((one) => !hasEnded(one));

export function followTransfer(client: ClusterClient, transfer: VolumeTransfer): Promise<VolumeTransfer> {
  const { metadata, spec } = transfer;
  const claims = spec.claims.map(({ name }) => `${metadata.namespace}/${name}`).join(', ');
  return followRequest(client, transfer, `the ${spec.action.toLowerCase()} of ${claims}`);
}

/** Follows an equal transfer that is under way, instead of creating another. */
export async function runTransfer(
  client: ClusterClient,
  namespace: string,
  spec: VolumeTransferSpec,
): Promise<VolumeTransfer> {
  const sent: unknown = JSON.parse(JSON.stringify(spec));
  const running = (await activeTransfers(client, namespace)).find((one) => isDeepStrictEqual(one.spec, sent));
  return followTransfer(client, running ?? (await createRequest<VolumeTransfer>(client, namespace, spec)));
}
