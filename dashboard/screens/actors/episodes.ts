/** Groups the hosts' transitions into episodes: a failure and the steps of its recovery. */
import type { HostTransition } from '../../../schemas/chaos/actors-api.js';

export type Episode = readonly [HostTransition, ...HostTransition[]];

/** Every remaining host reports a host that has left, at about the same time. */
const SAME_DEPARTURE_MS = 5_000;

/** Newest first. Shards may be claimed by another host than lost them, so each of their entries stands alone. */
export function groupEpisodes(transitions: readonly HostTransition[]): Episode[] {
  const episodes: [HostTransition, ...HostTransition[]][] = [];
  const open = new Map<string, HostTransition[]>();
  for (const transition of transitions.toSorted((a, b) => a.timeMs - b.timeMs || a.sequence - b.sequence)) {
    const { host, subject, event } = transition;
    const isSame = ([first]: Episode): boolean =>
      first.event === 'left' && first.subject === subject && transition.timeMs - first.timeMs < SAME_DEPARTURE_MS;
    if (event === 'left' && episodes.some(isSame)) continue;
    const key = `${host} ${subject}`;
    if (event === 'restarted' || event === 'resumed') open.get(key)?.push(transition);
    else open.set(key, episodes[episodes.push([transition]) - 1]!);
  }
  return episodes.reverse();
}
