/** Lists every object in the API except Events, which are short-lived. */
import type { StoredObject } from './release.js';

// biome-ignore lint/suspicious/noExplicitAny: whatever was answered
export type SendRequest = (method: string, target: string) => Promise<{ readonly status: number; readonly body: any }>;

interface ResourceList {
  readonly resources: readonly { readonly name: string; readonly kind: string; readonly verbs: readonly string[] }[];
}

/** Keys are `apiVersion kind namespace/name`. Rejects if a list request fails. */
export async function allObjects(ask: SendRequest): Promise<Map<string, StoredObject>> {
  const get = async (target: string) => {
    const { status, body } = await ask('GET', target);
    if (status !== 200) throw new Error(`GET ${target}: ${status} ${body?.message}`);
    return body;
  };
  const { groups } = await get('/apis');
  const versions = groups.flatMap((group: StoredObject) => group['versions']);
  const roots = ['/api/v1', ...versions.map(({ groupVersion }: StoredObject) => `/apis/${groupVersion}`)];
  const objects = new Map<string, StoredObject>();
  for (const root of roots) {
    const { resources } = (await get(root)) as ResourceList;
    // Resources that cannot be created, such as metrics, are not stored.
    const isStored = ({ name, verbs }: ResourceList['resources'][number]) =>
      ['list', 'create'].every((verb) => verbs.includes(verb)) && name !== 'events';
    for (const { name } of resources.filter(isStored)) {
      // The subject is what was stored, and not the bundles that a list of CRDs would add.
      const query = name === 'customresourcedefinitions' ? '?storedOnly=true' : '';
      const { apiVersion, kind, items } = await get(`${root}/${name}${query}`);
      for (const item of items) {
        const object = { apiVersion, kind: kind.replace(/List$/, ''), ...item };
        objects.set(nameOf(object), object);
      }
    }
  }
  return objects;
}

export function nameOf({ apiVersion, kind, metadata }: StoredObject): string {
  return `${apiVersion} ${kind} ${metadata.namespace ?? ''}/${metadata.name}`;
}
