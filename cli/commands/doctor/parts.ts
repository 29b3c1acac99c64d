/** Checks the parts of a distributed cluster on this machine. Pure. */
import type { DistributedStatus } from '../../../fleet/distributed/status-file.js';
import { bad, type Finding, ok, warn } from '../../../schemas/findings/finding.js';
import { commandLine } from '../../../server/process/command-line.js';

export const partFindings = (status: DistributedStatus): Finding[] => [
  stateFinding(status),
  ...(status.unavailablePorts ?? []).map(portFinding),
  warn(
    'purpose',
    'a cluster with --hosts accepts injected faults, and has no backups',
    'keep no data in it that you need',
  ),
];

function stateFinding({ parts, faults }: DistributedStatus): Finding {
  const about = 'parts';
  const down = parts.filter(({ state }) => state !== 'running').map(({ name, state }) => `${name} is ${state}`);
  const injected = faults.map(({ action, kind, name }) => `${kind} ${name} has the fault ${action}`);
  if (injected.length > 0) return bad(about, [...injected, ...down].join(', '), commandLine('chaos', ['calm']));
  if (down.length > 0) return bad(about, down.join(', '), 'see troupe.log in the data directory');
  return ok(about, `all ${parts.length} are running`);
}

function portFinding(port: number): Finding {
  const fix = 'stop the process that uses it, or choose another port';
  return bad('localhost', `port ${port} is not forwarded to this cluster: it is in use, or needs root`, fix);
}
