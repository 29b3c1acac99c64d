/** Stacks of releases before 0.3.0 may have no stable addresses. Their next deployment adds them. */
import type { Step } from '../../../../compose/deploy/plan-step.js';
import { SINGLE_REPLICA } from '../../../../schemas/stacks/service-address.js';

/** Whether the step prepares a deployed service's headless Service for its first stable address. */
export const addsStableAddress = ({ object, live }: Step): boolean =>
  object.metadata.annotations?.[SINGLE_REPLICA] !== undefined &&
  live !== undefined &&
  live.metadata.annotations?.[SINGLE_REPLICA] === undefined;

/** The warning for a deployment that changes the addresses by which services reach each other, if this one does. */
export function describeNewAddresses(steps: readonly Step[]): string | undefined {
  if (steps.filter(addsStableAddress).length <= 1) return undefined;
  return 'services now have stable addresses. Restart those that resolve names only at their start, such as nginx, once';
}
