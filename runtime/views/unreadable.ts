/** Checks for readers that act on what `all` or `by` do not return. */
import type { View } from './view.js';

type Checked = Pick<View<unknown>, 'unreadable'> | undefined;

/** Returns the error of an unreadable object in the namespace or, without one, anywhere. */
export function findUnreadable(view: Checked, namespace?: string): Error | undefined {
  for (const [key, error] of view?.unreadable ?? []) if (!namespace || key.startsWith(`${namespace}/`)) return error;
  return undefined;
}

/** Throws that error. */
export function assertReadable(view: Checked, namespace?: string): void {
  const error = findUnreadable(view, namespace);
  if (error) throw error;
}
