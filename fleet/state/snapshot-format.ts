/**
 * The version of the RDB format that a Redis or Valkey server writes. A replica starts from a snapshot of the primary,
 * so each control-plane node must be able to read that of the others.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { runProgramSync } from '../../runtime/programs/run-program.js';
import { inspectDependency, isAtLeast } from '../../server/dependencies/inspect-dependency.js';
import { serverEnvironment } from '../../server/process/server-environment.js';

/** Valkey's own versions start here. Both projects read all versions up to `LAST_COMMON`. */
const FIRST_OF_VALKEY = 80;
const LAST_COMMON = 11;

const PROBE_MS = 10_000;

/** Newest first. A later server may write a later format, so an installed one is asked instead. */
const FORMATS = [
  { isValkey: true, since: '9.0', format: FIRST_OF_VALKEY, servers: 'Valkey 9 or newer' },
  { isValkey: false, since: '8.8', format: 14, servers: 'Redis 8.8 or newer' },
  { isValkey: false, since: '8.6', format: 13, servers: 'Redis 8.6' },
  { isValkey: false, since: '7.4', format: 12, servers: 'Redis 7.4 to 8.4' },
  { isValkey: true, since: '7.2', format: LAST_COMMON, servers: 'Redis 7.2, or Valkey 7.2 to 8.1' },
  { isValkey: false, since: '7.2', format: LAST_COMMON, servers: 'Redis 7.2, or Valkey 7.2 to 8.1' },
  { isValkey: false, since: '7.0', format: 10, servers: 'Redis 7.0' },
];

/** `name` is that of a program or a package, or the server's banner. */
export const snapshotFormat = (name: string, version: string): number | undefined =>
  FORMATS.find(({ isValkey, since }) => isValkey === /valkey/i.test(name) && isAtLeast(version, since))?.format;

/**
 * Reads the header of an empty snapshot. The server replays SAVE from an append-only file, and exits at the unknown
 * command that follows, before it accepts a client. Undefined if it writes no snapshot.
 */
function probeSnapshotFormat(server: string): number | undefined {
  let cwd: string | undefined;
  try {
    cwd = mkdtempSync(path.join(tmpdir(), 'troupe-rdb-'));
    writeFileSync(path.join(cwd, 'appendonly.aof'), '*1\r\n$4\r\nSAVE\r\n*1\r\n$4\r\nSTOP\r\n');
    const args = ['--port', '0', '--unixsocket', 'socket', '--appendonly', 'yes'];
    runProgramSync(server, args, { cwd, env: serverEnvironment(), timeout: PROBE_MS, killSignal: 'SIGKILL' });
    const header = readFileSync(path.join(cwd, 'dump.rdb')).toString('latin1', 0, 9);
    return Number(/^(?:REDIS|VALKEY)(\d+)$/.exec(header)?.[1]) || undefined;
  } catch {
    return undefined;
  } finally {
    if (cwd) rmSync(cwd, { recursive: true, force: true });
  }
}

/** Undefined if the server writes no snapshot and its version is unknown. */
export function snapshotFormatOf(server: string): number | undefined {
  const written = probeSnapshotFormat(server);
  if (written !== undefined) return written;
  const state = inspectDependency('redis', [path.dirname(server)], [path.basename(server)]);
  if (state.kind !== 'usable' || !state.version) return undefined;
  // Valkey also installs itself as redis-server.
  return snapshotFormat(`${path.basename(server)} ${state.banner}`, state.version);
}

const canRead = (own: number, other: number): boolean =>
  own >= other && (other <= LAST_COMMON || other >= FIRST_OF_VALKEY || own < FIRST_OF_VALKEY);

/** A `problem` prevents a control-plane node from joining. Pure. */
export function compareSnapshotFormats(
  own: number | undefined,
  cluster: number | undefined,
): { readonly problem?: string; readonly warning?: string } {
  if (own === undefined || cluster === undefined || own === cluster) return {};
  const [ours, theirs] = [own, cluster].map(
    (wanted) => FORMATS.find(({ format }) => format === wanted)?.servers ?? `a server with RDB version ${wanted}`,
  );
  return canRead(own, cluster)
    ? {
        warning: `Warning: this machine has ${ours}, and the cluster ${theirs}. The other control-plane nodes cannot replicate from this one after a failover: upgrade their servers too.`,
      }
    : {
        problem: `this machine has ${ours}, which cannot replicate from the cluster's ${theirs}: install the same server and version on the PATH`,
      };
}
