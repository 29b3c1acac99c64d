/** `rollout status`: watches a workload until its rollout is complete. */
import { ServerError, type Status } from '../../../client/cluster-client.js';
import { jsonLines, type WatchEvent } from '../../../client/json-lines.js';
import { hasRollouts, type RolloutStatus, rolloutStatusOf } from './rollout-progress.js';
import type { ApiObject, Session } from '../../../client/session.js';

export async function rolloutStatus(
  session: Session,
  args: readonly string[],
  { watch }: { watch: boolean },
): Promise<number> {
  const [target] = session.types.targets(args);
  const { type, names } = target!;
  if (!hasRollouts(type.kind) || names.length !== 1)
    throw new Error('error: specify one deployment, daemonset or statefulset, for example deployment/web');
  const { client } = session;
  const query = { fieldSelector: `metadata.name=${names[0]}` };
  const object = await client.get<ApiObject>(session.at(type, names[0]));
  let shown = printIfChanged(session, rolloutStatusOf(object), '');
  if (!watch || shown.done) return 0;
  const call = { query: { ...query, watch: '1', resourceVersion: object.metadata.resourceVersion } };
  for await (const { type: change, object: next } of jsonLines<WatchEvent<ApiObject & Status>>(
    await client.open('GET', session.at(type), call),
  )) {
    if (change === 'BOOKMARK') continue;
    if (change === 'ERROR') throw new ServerError(next as Status);
    if (change === 'DELETED') throw new Error('error: object has been deleted');
    shown = printIfChanged(session, rolloutStatusOf(next), shown.message);
    if (shown.done) return 0;
  }
  throw new Error('error: the watch ended before the rollout did');
}

function printIfChanged(session: Session, now: RolloutStatus, before: string): RolloutStatus {
  if (now.message !== before) session.print(now.message);
  return now;
}
