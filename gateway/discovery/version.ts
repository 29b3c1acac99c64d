/** The `/version` response. `major` and `minor` are plain digits, and `gitVersion` works with semver constraints. */
import { KUBERNETES_MINOR, KUBERNETES_VERSION } from '../../schemas/kubernetes-version.js';

export interface VersionInfo {
  readonly major: string;
  readonly minor: string;
  readonly emulationMajor: string;
  readonly emulationMinor: string;
  readonly minCompatibilityMajor: string;
  readonly minCompatibilityMinor: string;
  readonly gitVersion: string;
  readonly gitCommit: string;
  readonly gitTreeState: string;
  readonly buildDate: string;
  readonly goVersion: string;
  readonly compiler: string;
  readonly platform: string;
}

/**
 * Takes Troupe's version, the platform and Node's version, e.g. `1.2.3`, `linux/amd64`, `v26.15.1`. `goVersion` is set
 * because clients expect the field.
 */
export function versionInfo(troupeVersion: string, platform: string, nodeVersion: string): VersionInfo {
  return {
    major: '1',
    minor: `${KUBERNETES_MINOR}`,
    emulationMajor: '1',
    emulationMinor: `${KUBERNETES_MINOR}`,
    minCompatibilityMajor: '1',
    minCompatibilityMinor: `${KUBERNETES_MINOR - 1}`,
    gitVersion: `${KUBERNETES_VERSION}+troupe.${troupeVersion}`,
    gitCommit: '0000000000000000000000000000000000000000',
    gitTreeState: 'clean',
    buildDate: '2026-01-01T00:00:00Z',
    goVersion: `node${nodeVersion}`,
    compiler: 'tsc',
    platform,
  };
}
