/** The flags that belong to features. They are defined in this directory, so that parsing a command loads no feature. */
import type { HelmFlag } from './helm-flag.js';
import type { LogArchiveFlags } from './log-archive-flags.js';
import { type LocalDashboardFlags, type TeamDashboardFlags, teamDashboardFlagValues } from './dashboard-flags.js';

export interface FeatureFlags extends HelmFlag, LogArchiveFlags, LocalDashboardFlags, TeamDashboardFlags {}

/** By the feature's name. The value of a flag that was not given is undefined. */
const flagValues = (flags: FeatureFlags): Record<string, Readonly<Record<string, unknown>>> => ({
  helm: { '--helm': flags.helm },
  logs: { '--log-archive-size': flags.logArchiveSize, '--log-retention': flags.logRetention },
  dashboard: { '--dashboard-port': flags.dashboardPort, ...teamDashboardFlagValues(flags) },
});

/** Throws a one-line Error if a flag is given whose feature is not included. */
export function checkFeatureFlags(flags: FeatureFlags, included: readonly { readonly name: string }[]): void {
  for (const [feature, values] of Object.entries(flagValues(flags))) {
    const given = Object.keys(values).find((flag) => values[flag] !== undefined);
    if (given && !included.some(({ name }) => name === feature))
      throw new Error(`${given} requires the feature "${feature}", which this build does not include: remove the flag`);
  }
}
