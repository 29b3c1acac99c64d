/** `rollout status`: watches a workload until its rollout is complete. */
import { followInCommand } from '../../../client/follow-in-command.js';
import { collectionOf } from '../../../client/resource-types.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import { hasRollouts } from '../../../health/workload-health.js';
import { type RolloutStatus, rolloutStatusOf } from './rollout-wording.js';
import type { Session } from '../../../client/session.js';
import { timeoutMs } from './timeout-option.js';

/** A timer cannot be longer. */
const TIMEOUT_MS_MAX = 2 ** 31 - 1;

export async function rolloutStatus(
  session: Session,
  args: readonly string[],
  { watch, timeout = '0s' }: { watch: boolean; timeout?: string | undefined },
): Promise<number> {
  const limitMs = Math.min(timeoutMs(timeout), TIMEOUT_MS_MAX);
  const [target] = session.types.targets(args);
  const { type, names } = target!;
  if (!hasRollouts(type.kind) || names.length !== 1)
    throw new Error('error: specify one deployment, daemonset or statefulset, for example deployment/web');
  const { client } = session;
  const query = { fieldSelector: `metadata.name=${names[0]}` };
  const object = await client.get<KubeObject>(session.at(type, names[0]));
  let shown = printIfChanged(session, rolloutStatusOf(object), '');
  if (!watch || shown.done) return 0;
  const done = new AbortController();
  const listener = (_key: string, next: KubeObject | undefined): void => {
    if (next?.metadata.uid !== object.metadata.uid) throw new Error('error: object has been deleted');
    shown = printIfChanged(session, rolloutStatusOf(next), shown.message);
    if (shown.done) done.abort();
  };
  const listed = { items: [object], resourceVersion: object.metadata.resourceVersion };
  const timer = limitMs > 0 ? setTimeout(() => done.abort(), limitMs) : undefined;
  await followInCommand(
    client.requests,
    collectionOf(type, session.namespace, query),
    { listener, listed },
    done.signal,
  ).finally(() => clearTimeout(timer));
  if (!shown.done) throw new Error('error: timed out waiting for the condition');
  return 0;
}

function printIfChanged(session: Session, now: RolloutStatus, before: string): RolloutStatus {
  if (now.message !== before) session.print(now.message);
  return now;
}
