/** Creates a container, with only the name and the platform in the URL. */
import type Docker from 'dockerode';
import type { ContainerCreateOptions } from 'dockerode';

export interface Created {
  readonly id: string;
  /** What the engine discarded or finds suspicious. */
  readonly warnings: readonly string[];
}

/**
 * dockerode's own method drops the warnings, and also puts all options into the URL. The engine rejects a URL of 1 MB,
 * and environments can be that large.
 */
export function requestCreate(
  docker: Docker,
  { name = '', platform, ...body }: ContainerCreateOptions,
): Promise<Created> {
  const request = {
    path: '/containers/create?',
    method: 'POST',
    options: { _query: { name, ...(platform && { platform }) }, _body: body },
    statusCodes: { 200: true, 201: true },
  };
  return new Promise((resolve, reject) =>
    docker.modem.dial(request, (error, answer) => {
      if (error) return reject(error);
      const { Id, Warnings } = answer as { Id: string; Warnings?: readonly string[] | null };
      resolve({ id: Id, warnings: Warnings ?? [] });
    }),
  );
}
