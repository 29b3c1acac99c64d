/** What the supervisor of a distributed cluster on one machine reports, for users who may list faults. */
import { useState } from 'react';
import type { FaultStatus } from '../../schemas/chaos/faults-api.js';
import type { SupervisorReport } from '../../schemas/messages/supervisor.js';
import { usePreviousWhileLoading } from './live.js';
import { useJson } from './use-json.js';
import { usePermission } from './use-permission.js';

const PATH = '/troupe/v1/faults';
const NEEDS = { verb: 'list', group: 'troupe.dev', resource: 'faults' };
/** Most clusters have no supervisor, and each request is audited. */
const SEARCH_MS = 60_000;
const FOLLOW_MS = 2_000;

/** Undefined if there is none, or the user may not ask. `unknown` if one has responded before, but does not now. */
export function useSupervisor(): SupervisorReport | 'unknown' | undefined {
  const { allowed } = usePermission(NEEDS);
  const [hasResponded, setResponded] = useState(false);
  const everyMs = hasResponded ? FOLLOW_MS : SEARCH_MS;
  const { data, error } = usePreviousWhileLoading(useJson<FaultStatus>(allowed ? PATH : undefined, { everyMs }), PATH);
  const report = error ? undefined : data?.supervisor;
  if (report && !hasResponded) setResponded(true);
  return report ?? (hasResponded && allowed ? 'unknown' : undefined);
}
