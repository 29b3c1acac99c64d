import { ignoring } from '../../client/server-error.js';
import { ONE_OFF_OF } from '../../schemas/stacks/one-off.js';
import { toLabelValue } from '../../schemas/stacks/stack-labels.js';
import type { Kind, StackApi } from './stack-api.js';
import { WatchedObjects } from './watched-objects.js';

/** Deletes a stack's one-off pods, which would keep its volumes in use. `label` narrows them down. */
export async function removeOneOffs(
  api: StackApi,
  stack: string,
  timeoutMs: number,
  label = ONE_OFF_OF,
): Promise<void> {
  const query = { labelSelector: `${ONE_OFF_OF}=${toLabelValue(stack)},${label}` };
  using watched = new WatchedObjects(api);
  for (const kind of ['Pod', 'Secret', 'NetworkPolicy'] satisfies Kind[]) {
    const listed = await api.list(kind, query).catch(ignoring(403));
    if (!listed?.items.length) continue;
    await watched.watch(kind, query, listed);
    await watched.delete(listed.items, performance.now() + timeoutMs);
  }
}
