/** Counts a Troupe server's commits. Each resource type has its own commit counter, which is its resourceVersion. */
import type { H2Connection } from '../load/h2-connection.js';
import { answerOf } from '../load/request.js';

const written = [
  '/api/v1/pods',
  '/api/v1/events',
  '/apis/batch/v1/jobs',
  '/apis/apps/v1/statefulsets',
  '/apis/apps/v1/daemonsets',
  '/apis/apps/v1/controllerrevisions',
];

/** Returns the total number of commits to the resource types that workloads write, since the store was created. */
export async function commitsOf(connection: H2Connection): Promise<number> {
  const lists = await Promise.all(written.map((path) => answerOf(connection, `${path}?limit=1`)));
  return lists.reduce<number>((sum, list) => sum + Number((list as List).metadata.resourceVersion), 0);
}

interface List {
  readonly metadata: { readonly resourceVersion: string };
}
