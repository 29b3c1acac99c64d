import { useEffect, useMemo } from 'react';
import { usePathname } from 'wouter/use-browser-location';
import { createPreference, useStore } from '../ui/store.js';
import { setQueryParams, useQueryParam } from './url-state.js';

const selected = createPreference('namespaces', '');

export const isNamespaceName = (name: string): boolean => /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(name);

/** The namespaces selected in the top bar; empty for all. The array changes only with the selection. */
export function useNamespaces(): string[] {
  const remembered = useStore(selected);
  const [text] = useQueryParam('ns', remembered);
  return useMemo(() => text.split(',').filter(isNamespaceName), [text]);
}

export function setNamespaces(names: readonly string[]): void {
  selected.set(names.toSorted().join(','));
  setQueryParams({ ns: selected.get() });
}

/** Keeps the selection in the URL across screens, so that a copied link shows the same view. */
export function useNamespacesInUrl(): void {
  const [inUrl] = useQueryParam('ns');
  const path = usePathname();
  useEffect(() => {
    if (inUrl) selected.set(inUrl);
    else setQueryParams({ ns: selected.get() });
  }, [inUrl, path]);
}
