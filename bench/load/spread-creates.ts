/**
 * Creates 2 kB ConfigMaps through several gateways at once, and checks that no resourceVersion is given out twice. Each
 * client writes to one shard. With random names, all clients would soon wait for whichever host is collecting garbage,
 * and the other hosts would not be saturated.
 */
import { slotOf, slotsOf } from '../../runtime/snapshots/slots.js';
import { answerParent } from '../harness/subprocess.js';
import type { Target } from '../harness/target.js';
import { bodyMaker, pathOf } from './bodies.js';
import { H2Connection } from './h2-connection.js';
import { objectName } from './object-name.js';

export interface SpreadRun {
  readonly targets: readonly Target[];
  readonly inFlight: number;
  /** The run ends at whichever limit comes first. */
  readonly countMax?: number;
  readonly durationMs?: number;
  /** Uses only names of one shard, so that one host does all the work. */
  readonly isOneShard?: boolean;
}

export interface SpreadResult {
  readonly created: number;
  /** Requests that got 429. Any other failure fails the run. */
  readonly shed: number;
  readonly tookMs: number;
}

const RESOURCE_VERSION = /"resourceVersion":"(\d+)"/;
const acknowledged = new Set<string>();
let runs = 0;

answerParent(async (run: SpreadRun): Promise<SpreadResult> => {
  const { targets, inFlight, countMax = Number.POSITIVE_INFINITY, durationMs = Number.POSITIVE_INFINITY } = run;
  const connections = await Promise.all(targets.map((target) => H2Connection.open(target)));
  const anyBody = bodyMaker('configmap', `${process.pid.toString(36)}-${runs++}`);
  const nextBody = (shard: number) => {
    for (;;) {
      const body = anyBody();
      if (slotOf('configmaps', `default/${objectName(body)}`) === shard) return body;
    }
  };
  const startedAt = performance.now();
  let [sent, created] = [0, 0];
  const client = async (index: number) => {
    const connection = connections[index % connections.length]!;
    const shard = run.isOneShard ? 0 : Math.floor(index / connections.length) % slotsOf('configmaps');
    while (sent < countMax && performance.now() - startedAt < durationMs) {
      sent++;
      if (await create(connection, nextBody(shard))) created++;
    }
  };
  await Promise.all(Array.from({ length: inFlight }, (_, i) => client(i)));
  const tookMs = performance.now() - startedAt;
  for (const connection of connections) connection.close();
  return { created, shed: sent - created, tookMs };
});

async function create(connection: H2Connection, body: Buffer): Promise<boolean> {
  let head = '';
  await new Promise<void>((end) => {
    const data = (bytes: Buffer) => void (head.length < 400 && (head += bytes.toString('latin1', 0, 400)));
    connection.post(pathOf.configmap, body, { data, end });
  });
  if (head.includes('TooManyRequests')) return false;
  const version = RESOURCE_VERSION.exec(head)?.[1];
  if (version === undefined) throw new Error(`a create failed: ${head}`);
  if (acknowledged.has(version)) throw new Error(`two creates got resourceVersion ${version}`);
  acknowledged.add(version);
  return true;
}
