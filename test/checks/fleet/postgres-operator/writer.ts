/** A pod that inserts rows through the Service `db-rw`, and logs each one that PostgreSQL has acknowledged. */
import assert from 'node:assert/strict';
import type { KubectlSession } from '../../../harness/cluster/kubectl-session.js';
import { patiently } from '../../../harness/addons/addon-lab.js';
import { instancesOf, queryInstance, startClient } from '../../../harness/addons/postgres-database.js';

/**
 * Each row is a transaction, and psql prints it only after the commit. A new connection every second also tests DNS and
 * the Service. No number is tried twice, so a lost row cannot be written again.
 */
const SCRIPT = `
  until psql -qc 'create table if not exists numbers (n int primary key)'; do sleep 1; done
  for first in $(seq 0 20 999999); do
    seq $first $((first + 19)) | sed "s/.*/insert into numbers select & from pg_sleep(0.05) returning 'row', n;/" |
      psql -Atq -v ON_ERROR_STOP=1 'tcp_user_timeout=5000 keepalives_idle=2 keepalives_interval=1' || sleep 0.5
  done`;

interface Row {
  readonly number: string;
  readonly acknowledgedMs: number;
}

export const startWriter = (k: KubectlSession, placement: object): Promise<void> => startClient(k, SCRIPT, placement);

/** Waits for a further acknowledgement, and returns all since the writer started. */
export function waitForWrite(k: KubectlSession): Promise<Row[]> {
  const sinceMs = Date.now();
  return patiently(async () => {
    const log = await k.ok('logs client --timestamps');
    const rows = Array.from(log.matchAll(/^(\S+) row\|(\d+)\n/gm), ([, time, number]) => ({
      number: number!,
      acknowledgedMs: Date.parse(time!),
    }));
    assert.ok((rows.at(-1)?.acknowledgedMs ?? 0) > sinceMs, `no write succeeds:\n${log.slice(-1_000)}`);
    return rows;
  });
}

export const longestOutageMs = (rows: readonly Row[]): number =>
  rows.slice(1).reduce((longest, row, index) => Math.max(longest, row.acknowledgedMs - rows[index]!.acknowledgedMs), 0);

/** A replica may need a moment to replay the last rows. */
export async function assertEveryInstanceHas(k: KubectlSession, rows: readonly Row[]): Promise<void> {
  for (const { metadata } of await instancesOf(k))
    await patiently(async () => {
      const stored = new Set((await queryInstance(k, metadata.name, 'select n from numbers')).split('\n'));
      const lost = rows.filter(({ number }) => !stored.has(number));
      assert.equal(lost.length, 0, `${metadata.name} lacks ${lost.length} acknowledged rows, first ${lost[0]?.number}`);
    });
}
