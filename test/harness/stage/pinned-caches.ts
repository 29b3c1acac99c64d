/** Completes a test's fake caches to the whole port. They are never released. */
import type { ResourceCaches } from '../../../runtime/views/resource-cache.js';

export function pinnedCaches({ of, loaded }: Pick<ResourceCaches, 'of' | 'loaded'>): ResourceCaches {
  const open = (type: string) => loaded(type) ?? of(type);
  return {
    of,
    loaded,
    forList: open,
    forGet: open,
    borrow: (type) => ({ cache: of(type), release() {} }),
    hold: () => () => {},
    forNamespace: () => undefined,
    onLoad() {},
    onRelease() {},
    readFromStore: async (type, key) => (await of(type)).get(key),
    converted: ({ definition }) => of(definition.type),
  };
}
