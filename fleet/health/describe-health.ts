/** Words the verdict for commands. Pure. */
import type { Fault, FleetHealth, Loss } from '../../schemas/fleet/fleet-health.js';

export const describeFault = ({ message, fix }: Fault): string => `${message}: ${fix}`;

export const describeLoss = (name: string, { verdict, reasons }: Loss): string =>
  verdict === 'safe' ? `Losing ${name} is safe.` : `Losing ${name} is ${VERDICTS[verdict]}: ${reasons.join('; ')}.`;

const VERDICTS = { unsafe: 'unsafe', unknown: 'not known to be safe' } as const;

export const TOLERATES_ANY_LOSS = 'the cluster tolerates the loss of any one control-plane node';

/** One line if every voting node may be lost, and otherwise one for each. */
export function describeVoters({ voters }: FleetHealth): readonly string[] {
  const all = Object.entries(voters);
  if (all.every(([, { verdict }]) => verdict === 'safe')) return [`${TOLERATES_ANY_LOSS.replace('the', 'The')}.`];
  return all.map(([name, loss]) => describeLoss(name, loss));
}
