import type { MouseEvent, ReactElement, ReactNode } from 'react';
import { Text } from '../ui/text.js';
import { setQueryParams } from './url-state.js';

export interface ObjectRef {
  /** As kubectl takes it: `pods`, `deployments.apps` or `Deployment.apps`. */
  readonly resource: string;
  /** Ignored for cluster-scoped kinds. */
  readonly namespace?: string;
  readonly name: string;
}

export type DetailsTab = 'summary' | 'events' | 'metrics' | 'yaml';

/** The target of an owner reference or of an event's `involvedObject`. */
export function refOf(object: { apiVersion?: string; kind?: string; name?: string; namespace?: string }): ObjectRef {
  const { apiVersion = '', kind = '', name = '', namespace } = object;
  return { resource: apiVersion.includes('/') ? `${kind}.${apiVersion.split('/')[0]}` : kind, namespace, name };
}

export function formatRef({ resource, namespace, name }: ObjectRef): string {
  return [resource, namespace, name].filter(Boolean).join('/');
}

export function parseRef(text: string): ObjectRef | undefined {
  const [resource, ...rest] = text.split('/');
  // In a request's path, these would address another object.
  if (rest.some((segment) => segment === '.' || segment === '..')) return undefined;
  const name = rest.pop();
  return resource && name ? { resource, namespace: rest[0], name } : undefined;
}

/** Opens the details panel over the current screen. */
export function openDetails(target: ObjectRef, tab?: DetailsTab): void {
  setQueryParams({ details: formatRef(target), 'details-tab': tab }, { replace: false });
}

export function closeDetails(): void {
  setQueryParams({ details: '', 'details-tab': '' });
}

/** A link to an object's details. It shows the name by default. */
export function ObjectLink({
  to,
  className,
  children,
}: {
  to: ObjectRef;
  className?: string;
  children?: ReactNode;
}): ReactElement {
  const open = (event: MouseEvent): void => {
    event.stopPropagation();
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    openDetails(to);
  };
  return (
    <a className={className} href={`?details=${encodeURIComponent(formatRef(to))}`} onClick={open}>
      {children ?? <Text>{to.name}</Text>}
    </a>
  );
}
