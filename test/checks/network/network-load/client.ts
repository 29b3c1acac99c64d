/**
 * Connects to a Service at a fixed rate from the current network namespace, and prints the results every second as a
 * line of JSON.
 */
import net from 'node:net';

export interface Failure {
  readonly at: number;
  readonly why: string;
  /** The client's source port. */
  readonly port: number | undefined;
}

/** The results of one second. Timestamps are the wall-clock time at which the connection started. */
export interface Second {
  readonly answered: number;
  /** Maps each terminating pod that responded to the ms since it received SIGTERM. */
  readonly late: Readonly<Record<string, number>>;
  readonly failed: readonly Failure[];
}

const STEP_MS = 10;
const DEADLINE_MS = 3_000;
const [host = '', port = '', perSecond = ''] = process.argv.slice(2);

let answered = 0;
let lateMs: Record<string, number> = {};
let failed: Failure[] = [];

function connect(): void {
  const at = Date.now();
  let answer = '';
  const socket = net.connect({ host, port: Number(port) });
  const end = (why?: string) => {
    clearTimeout(timer);
    if (why !== undefined) failed.push({ at, why, port: socket.localPort });
    socket.destroy();
  };
  const timer = setTimeout(() => end(socket.connecting ? 'no connection' : 'no answer'), DEADLINE_MS);
  socket.on('data', (data) => (answer += data.toString()));
  socket.on('error', (error: NodeJS.ErrnoException) => end(error.code ?? error.message));
  socket.on('end', () => {
    const [pod = '', sinceMs] = answer.split(' ');
    if (sinceMs === undefined) return end('an empty answer');
    answered++;
    if (Number(sinceMs) >= 0) lateMs[pod] = Math.max(Number(sinceMs), lateMs[pod] ?? 0);
    end();
  });
}

/** Catches up if a timer fires late, to keep the rate constant. */
const startMs = performance.now();
let begun = 0;
setInterval(() => {
  const due = ((performance.now() - startMs) / 1_000) * Number(perSecond);
  for (; begun < due; begun++) connect();
}, STEP_MS);
setInterval(() => {
  const second: Second = { answered, late: lateMs, failed };
  process.stdout.write(`${JSON.stringify(second)}\n`);
  [answered, lateMs, failed] = [0, {}, []];
}, 1_000);
process.stdin.on('end', () => process.exit()).resume();
