/** Builds dockerode's request to create a container, with only the name in the URL. */
import type { ContainerCreateOptions } from 'dockerode';

type Request = ContainerCreateOptions & { readonly _query: object; readonly _body: object };

/**
 * By default dockerode also puts all options into the URL. The engine rejects a URL of 1 MB, and environments can be
 * that large.
 */
export function createRequest({ name = '', ...body }: ContainerCreateOptions): Request {
  return { name, _query: { name }, _body: body };
}
