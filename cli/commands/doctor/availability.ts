/** The findings of `troupe doctor` about the control plane's faults, and about the nodes that may be lost. */
import { TOLERATES_ANY_LOSS } from '../../../fleet/health/describe-health.js';
import { bad, type Finding, ok, warn } from '../../../schemas/findings/finding.js';
import { aboutMachine, type Fault, type Loss } from '../../../schemas/fleet/fleet-health.js';

export const faultFinding = (about: string, { message, fix, isCatchingUp }: Fault): Finding =>
  (isCatchingUp ? warn : bad)(about, message, fix);

/** `voters` has the verdict of each of three voting nodes. */
export function toleranceFinding(voters: Readonly<Record<string, Loss>>): Finding {
  const about = 'high availability';
  const needed = Object.entries(voters).filter(([, { verdict }]) => verdict !== 'safe');
  if (needed.length === 0) return ok(about, TOLERATES_ANY_LOSS);
  const isKnown = needed.some(([, { verdict }]) => verdict === 'unsafe');
  const reasons = new Set(needed.flatMap(([name, loss]) => loss.reasons.map((text) => aboutMachine(name, text))));
  const summary = `the cluster ${isKnown ? 'cannot' : 'is not known to'} tolerate another failure`;
  const names = needed.map(([name]) => name).join(' or ');
  return warn(about, `${summary}, so do not switch off ${names}: ${[...reasons].join('; ')}`, needed[0]![1].fix ?? '');
}
