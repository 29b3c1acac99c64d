/** Serves the tests' Docker Engine with edited responses, to imitate a machine with another kernel or engine. */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { buffer, json } from 'node:stream/consumers';
import type { ContainerCreateOptions } from 'dockerode';
import { dockerOptions } from '../../../node-agent/containers/docker-address.js';
import { resolveDockerAddress } from '../../../server/node/runtimes/docker-address.js';

export interface EditedEngine {
  readonly socketPath: string;
  /** The requests to create containers, in order. */
  readonly created: readonly ContainerCreateOptions[];
}

/** `edits` has the fields to add to each successful response whose path matches. Exec and attach do not work. */
export async function serveEditedEngine(
  t: { teardown(undo: () => void): void },
  edits: readonly (readonly [path: RegExp, fields: object])[],
): Promise<EditedEngine> {
  const { socketPath, host, port } = dockerOptions(resolveDockerAddress());
  const created: ContainerCreateOptions[] = [];
  const relay = async (incoming: IncomingMessage, outgoing: ServerResponse) => {
    const { method, headers, url = '' } = incoming;
    const [route = ''] = url.split('?');
    const body = await buffer(incoming);
    if (route.endsWith('/containers/create')) created.push(JSON.parse(body.toString()));
    const upstream = request({ socketPath, host, port, method, headers, path: url }).end(body);
    outgoing.once('close', () => upstream.on('error', () => {}).destroy());
    const [answer] = (await once(upstream, 'response')) as [IncomingMessage];
    const status = answer.statusCode!;
    const [, fields] = edits.find(([pattern]) => pattern.test(route)) ?? [];
    if (fields && status < 300) {
      const edited = JSON.stringify({ ...((await json(answer)) as object), ...fields });
      return void outgoing.writeHead(status, { 'content-type': 'application/json' }).end(edited);
    }
    outgoing.writeHead(status, answer.headers).flushHeaders();
    answer.on('error', () => outgoing.destroy()).pipe(outgoing);
  };
  const directory = mkdtempSync(path.join(tmpdir(), 'troupe-edited-'));
  const own = path.join(directory, 'docker.sock');
  const server = createServer((incoming, outgoing) => void relay(incoming, outgoing).catch(() => outgoing.destroy()));
  server.keepAliveTimeout = 0;
  await once(server.listen(own), 'listening');
  t.teardown(() => {
    server.close().closeAllConnections();
    rmSync(directory, { recursive: true });
  });
  return { socketPath: own, created };
}
