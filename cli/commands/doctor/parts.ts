/** Checks the parts of a distributed cluster on this machine. Pure. */
import type { DistributedStatus } from '../../../fleet/distributed/status-file.js';
import type { Finding } from '../../../schemas/findings/finding.js';
import { commandLine } from '../../../server/process/command-line.js';

export function partFindings({ parts, faults }: DistributedStatus): Finding[] {
  const about = 'parts';
  const down = parts.filter(({ state }) => state !== 'running').map(({ name, state }) => `${name} is ${state}`);
  const injected = faults.map(({ action, kind, name }) => `${kind} ${name} has the fault ${action}`);
  if (injected.length > 0)
    return [{ verdict: 'bad', about, says: [...injected, ...down].join(', '), mend: commandLine('chaos', ['calm']) }];
  if (down.length > 0) return [{ verdict: 'bad', about, says: down.join(', '), mend: 'see troupe.log in the data directory' }];
  return [{ verdict: 'ok', about, says: `all ${parts.length} are running` }];
}
