/** Reports the faults of a fleet's control plane, from the record that its supervisors publish. */
import type { Fault } from '../../../schemas/fleet/fleet-health.js';
import {
  HEALTH_SECRET,
  HEALTH_STALE_MS,
  isStale,
  parsePublishedHealth,
} from '../../../schemas/fleet/published-health.js';
import {
  PUBLISH_HEALTH_EVERY_MS,
  type PublishedHealth,
  STALE_HEALTH,
} from '../../../schemas/fleet/published-health.js';
import { keyOf, type Secret } from '../../../schemas/meta/object.js';
import { ofControlPlane } from './containment-reports.js';
import { type Finding, sentence, timeOr } from './finding.js';
import type { Report } from './group-findings.js';
import type { ProblemScope } from './problem-scope.js';

const COMMAND = 'troupe status';

/** Shown to those who may list nodes. */
export async function findFleetFaults(scope: ProblemScope, nowMs: number): Promise<Report[]> {
  if (!(await scope.includes('nodes', undefined))) return [];
  const secret = (await scope.lookup('secrets', keyOf('kube-system', HEALTH_SECRET))) as Secret | undefined;
  if (!secret) return [];
  const health = parsePublishedHealth(secret);
  if (health && !isStale(health, nowMs)) return reportFaults(health);
  const finding: Finding = {
    reason: 'ControlPlaneHealthUnknown',
    sinceMs: Math.min(nowMs, health ? health.timeMs + HEALTH_STALE_MS : timeOr(secret)),
    cause: `It is not known which machine may be lost: ${STALE_HEALTH}.`,
    advice: 'Run the command on a control-plane node.',
  };
  return [ofControlPlane('health', finding, COMMAND)];
}

/** One problem for each machine or store server. A fault that only one check has seen may be a restart. */
function reportFaults({ faults, voters, timeMs, faultsSinceMs = timeMs }: PublishedHealth): Report[] {
  if (timeMs - faultsSinceMs < PUBLISH_HEALTH_EVERY_MS) return [];
  const silent = faults.filter(({ part }) => part === 'machine').map(({ machine }) => machine);
  const needed = Object.keys(voters).filter((name) => voters[name]!.verdict !== 'safe' && !silent.includes(name));
  const warning = needed.length > 0 ? ` Do not switch off ${needed.join(' or ')}.` : '';
  return Array.from(
    Map.groupBy(faults, ({ machine, part }) => machine ?? part),
    ([name, own]) => {
      const finding: Finding = {
        reason: own[0]!.machine === undefined ? 'StoreServerDown' : 'ControlPlaneDegraded',
        sinceMs: faultsSinceMs,
        cause: `${sentence(describe(own))}${warning}`,
        advice: sentence(capitalize(own[0]!.fix)),
      };
      return ofControlPlane(name, finding, COMMAND);
    },
  );
}

/** Names such as `etcd` and `m2` keep their spelling. */
const describe = (faults: readonly Fault[]): string =>
  faults
    .map(({ message }) => message)
    .join('; ')
    .replace(/^the /, 'The ');

const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);
