/** Reads a list page by page, regardless of crashes in between. Together, the pages must show a single state. */
import type { KubeObject } from '../../schemas/meta/object.js';
import type { ApiClient } from './api-client.js';
import type { ReadCheck } from './read-check.js';
import type { SeededRandom } from '../../simulator/world/seeded-random.js';
import type { World } from '../../simulator/world/world.js';

const TRIES_MAX = 100;
/** Less than the lifetime of a continue token. */
const LISTED_WITHIN_MS = 280_000;

type List = KubeObject & { items: KubeObject[] };

interface PagedListParts {
  readonly world: World;
  readonly client: ApiClient;
  readonly reads: ReadCheck;
  readonly random: SeededRandom;
}

export async function listInPages(parts: PagedListParts, type: string, path: string): Promise<void> {
  const { world, client, reads, random } = parts;
  const [floor, beganMs] = [reads.floor(type), world.elapsedMs];
  const items: KubeObject[] = [];
  let token = '';
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const answer = await client.request('GET', `${path}?limit=2&continue=${token}`);
    if (answer.kind !== 'answered' || answer.code >= 500) {
      await client.sleep(300);
      continue;
    }
    if (answer.code !== 200) {
      if (world.elapsedMs - beganMs < LISTED_WITHIN_MS)
        world.broken('a list is continued', `${path} after ${items.length}: ${JSON.stringify(answer.body)}`);
      return;
    }
    const { metadata, items: page } = answer.body as List;
    items.push(...page);
    token = (metadata as { continue?: string }).continue ?? '';
    if (token === '') return reads.listed(type, undefined, { ...answer.body, items } as KubeObject, floor);
    await client.sleep(random.next() * random.pick([20, 500, 4_000]));
  }
}
