import { useEffect } from 'react';
import type { KubeObject } from '../../schemas/meta/object.js';
import { ApiError } from '../api/api-error.js';
import type { Live } from '../data/live.js';
import { resourcePath } from '../data/resource.js';
import { type Kind, refreshDiscovery, useKind } from '../data/use-discovery.js';
import { useObject } from '../data/use-object.js';
import type { PermissionQuery } from '../data/use-permission.js';
import type { ObjectRef } from '../shell/details.js';

/** An object with its kind. A Secret has only its metadata. */
export interface Target {
  readonly kind: Kind;
  readonly object: KubeObject;
}

/** Recorded in `managedFields` for every change that is made in the dashboard. */
export const FIELD_MANAGER = 'troupe-dashboard';

/** Follows an object. */
export function useTarget({ resource, namespace, name }: ObjectRef): Live<Target> {
  const { data: kind, ...discovery } = useKind(resource);
  // The kind may be newer than the discovery document.
  const isUnknown = !kind && !discovery.isLoading;
  useEffect(() => (isUnknown ? refreshDiscovery() : undefined), [isUnknown]);
  const scope = kind?.namespaced ? namespace : undefined;
  const { data: object, ...rest } = useObject(kind, scope, name, { metadataOnly: kind?.type === 'secrets' });
  if (kind) return { ...rest, data: object && { kind, object } };
  const unknown = new ApiError({ code: 404, message: `The server has no resource type "${resource}".` });
  return { ...discovery, data: undefined, error: discovery.isLoading ? undefined : (discovery.error ?? unknown) };
}

export function refOfTarget({ kind, object: { metadata } }: Target): ObjectRef {
  return { resource: kind.type, namespace: metadata.namespace, name: metadata.name };
}

export function pathOf({ kind, object: { metadata } }: Target, subresource?: string): string {
  return resourcePath(kind, metadata.namespace, metadata.name, subresource);
}

export function permissionTo(
  verb: string,
  { kind, object: { metadata } }: Target,
  subresource?: string,
): PermissionQuery {
  return {
    verb,
    group: kind.group,
    resource: kind.plural,
    subresource,
    namespace: metadata.namespace,
    name: metadata.name,
  };
}

/** `deployment/web`, as kubectl takes it. Custom kinds include their group, since names can repeat. */
export function argumentOf({ kind, object }: Target): string {
  return `${kind.singular}${kind.group.includes('.') ? `.${kind.group}` : ''}/${object.metadata.name}`;
}
