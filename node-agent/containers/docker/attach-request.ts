/** Opens a bidirectional connection to a container's main process. */
import type { Socket } from 'node:net';
import type Docker from 'dockerode';

/**
 * The engine passes whatever follows the request's headers to the container as input. dockerode's own method sends a
 * body, or at least the end of a chunked one.
 */
export function requestAttach(docker: Docker, id: string, query: Readonly<Record<string, unknown>>): Promise<Socket> {
  const request = {
    path: `/containers/${id}/attach?`,
    method: 'POST',
    isStream: true,
    hijack: true,
    statusCodes: { 200: true },
    options: { stream: true, ...query },
    file: Buffer.alloc(0),
  };
  return new Promise((resolve, reject) =>
    docker.modem.dial(request, (error, socket) => (error ? reject(error) : resolve(socket as Socket))),
  );
}
