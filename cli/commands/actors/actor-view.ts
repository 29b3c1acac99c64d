/** Formats the report on one actor for `troupe actors`. */
import { isAgentAddress } from '../../../schemas/messages/agent-actor.js';
import type { OwnedActorReport } from '../../../schemas/messages/admin.js';

export function actorLines(report: OwnedActorReport): string[] {
  const { address, kind, host, shard, epoch, storeGeneration, waiting, restarts, lastError, state } = report;
  const facts: [string, string][] = [
    ['Address', address],
    [
      'Kind',
      isAgentAddress(address) ? 'node agent (runs on its node; the host and shard are those of its link)' : kinds[kind],
    ],
    ['Host', host],
    ['Shard', `${shard} (epoch ${epoch}, store generation ${storeGeneration})`],
    ['Running', formatLiveness(report)],
    [kind === 'controller' ? 'Queue' : 'Mailbox', `${waiting} ${kind === 'controller' ? 'keys' : 'messages'}`],
    ['Restarts', String(restarts)],
    ['Last error', lastError ?? '<none>'],
  ];
  if (state !== undefined) facts.push(['State', stateText(state)]);
  return facts.map(([name, text]) => `${`${name}:`.padEnd(12)}${text}`);
}

const kinds = {
  resource: 'resource actor',
  interleaving: 'interleaving actor (keeps no snapshot)',
  controller: 'controller (keeps no snapshot)',
} as const;

function formatLiveness({ address, kind, isLiving }: OwnedActorReport): string {
  if (isLiving) return 'yes';
  return kind === 'controller' || isAgentAddress(address) ? 'no' : 'no (its next message starts it)';
}

function stateText(state: NonNullable<OwnedActorReport['state']>): string {
  if (state === 'absent') return 'no such object';
  if (typeof state === 'string') return state;
  return `revision ${state.revision} (resourceVersion ${state.resourceVersion}), ${state.bytes} bytes`;
}
