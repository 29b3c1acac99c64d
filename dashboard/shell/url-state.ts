import { useCallback } from 'react';
import { navigate, useSearch } from 'wouter/use-browser-location';

/** Changes query parameters of the current URL; an empty value removes one. */
export function setQueryParams(changes: Readonly<Record<string, string | undefined>>, { replace = true } = {}): void {
  const query = new URLSearchParams(location.search);
  for (const [name, value] of Object.entries(changes)) {
    if (value) query.set(name, value);
    else query.delete(name);
  }
  const search = query.size > 0 ? `?${query.toString().replaceAll('%2F', '/').replaceAll('%2C', ',')}` : '';
  if (search !== location.search) navigate(location.pathname + search, { replace });
}

/** State that lives in the URL's query. Changing it adds no entry to the browser's history. */
export function useQueryParam(name: string, fallback = ''): [string, (value: string) => void] {
  const value = new URLSearchParams(useSearch()).get(name) ?? fallback;
  return [value, useCallback((next) => setQueryParams({ [name]: next === fallback ? '' : next }), [name, fallback])];
}
