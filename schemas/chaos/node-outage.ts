/** The annotation with which the supervisor of a distributed cluster marks a Node that it has powered off or cut off. */
import type { KubeObject } from '../meta/object.js';
import { formatTime, parseTime } from '../meta/time.js';

export const NODE_OUTAGE_ANNOTATION = 'troupe.dev/chaos-fault';

export interface NodeOutage {
  readonly action: 'power-off' | 'cut-off';
  readonly startsAtMs: number;
  readonly endsAtMs: number;
}

export const formatNodeOutage = ({ action, startsAtMs, endsAtMs }: NodeOutage): string =>
  `${action} from ${formatTime(startsAtMs)} until ${formatTime(endsAtMs)}`;

/** Undefined if the annotation is absent or malformed. */
export function nodeOutageOf({ metadata }: KubeObject): NodeOutage | undefined {
  const [action, , start = '', , end = ''] = metadata.annotations?.[NODE_OUTAGE_ANNOTATION]?.split(' ') ?? [];
  if (action !== 'power-off' && action !== 'cut-off') return undefined;
  const outage = { action, startsAtMs: parseTime(start), endsAtMs: parseTime(end) } as const;
  return outage.startsAtMs > 0 && outage.endsAtMs > 0 ? outage : undefined;
}
