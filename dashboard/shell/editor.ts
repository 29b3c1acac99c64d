import { formatRef, type ObjectRef } from './details.js';
import { setQueryParams } from './url-state.js';

export function openEditor(target: ObjectRef): void {
  setQueryParams({ edit: formatRef(target), create: '' }, { replace: false });
}

/** Opens the editor with a template for `resource`, such as `configmaps`. */
export function openCreate(resource = 'deployments.apps'): void {
  setQueryParams({ create: resource, edit: '' }, { replace: false });
}

export function closeEditor(): void {
  setQueryParams({ edit: '', create: '' });
  document.querySelector('main')?.focus();
}
