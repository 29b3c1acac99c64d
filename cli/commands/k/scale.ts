/** `scale`: sets the number of replicas through the scale subresource. */
import { shownName } from '../../../client/resource-types.js';
import type { Session } from '../../../client/session.js';

export async function scale(session: Session, args: readonly string[], replicas: number): Promise<number> {
  for (const { type, names } of session.types.targets(args)) {
    if (names.length === 0) throw new Error('error: specify the object to scale, for example deployment/web');
    for (const name of names) {
      await session.client.json('PATCH', `${session.at(type, name)}/scale`, {
        body: { spec: { replicas } },
        contentType: 'application/merge-patch+json',
      });
      session.print(`${shownName(type, name)} scaled`);
    }
  }
  return 0;
}
