/** Copies images from the user's Docker Engine to the lab's engines, which cannot reach a registry. */
import http, { type IncomingMessage } from 'node:http';
import https from 'node:https';
import { text } from 'node:stream/consumers';
import { type DockerAddress, dockerOptions } from '../../node-agent/containers/docker-address.js';

/**
 * Exports the images once and streams them to all engines at the pace of the slowest. Rejects with the failing engine's
 * error message. A function stands for another runtime.
 */
export async function copyImages(
  names: readonly string[],
  from: DockerAddress,
  to: readonly (DockerAddress | ((archive: IncomingMessage) => Promise<void>))[],
): Promise<void> {
  const query = names.map((name) => `names=${encodeURIComponent(name)}`).join('&');
  const { request, answer } = sendRequest(from, 'GET', `/images/get?${query}`);
  request.end();
  const archive = await answer;
  await Promise.all(to.map((engine) => (typeof engine === 'function' ? engine(archive) : load(archive, engine))));
}

async function load(archive: IncomingMessage, engine: DockerAddress): Promise<void> {
  const { request, answer } = sendRequest(engine, 'POST', '/images/load?quiet=1');
  archive.on('error', (error) => request.destroy(error)).pipe(request);
  const { error } = JSON.parse(lastLine(await text(await answer)));
  if (error) throw new Error(error);
}

function sendRequest(engine: DockerAddress, method: string, path: string) {
  const { protocol, ...connection } = dockerOptions(engine);
  const headers = method === 'POST' ? { 'content-type': 'application/x-tar' } : {};
  const request = (protocol === 'https' ? https : http).request({ ...connection, method, path, headers });
  const answer = new Promise<IncomingMessage>((resolve, reject) => {
    request.once('error', reject).once('response', (response) => {
      if (response.statusCode === 200) return resolve(response);
      text(response).then((body) => reject(new Error(JSON.parse(body).message)), reject);
    });
  });
  return { request, answer };
}

const lastLine = (body: string): string => body.trim().split('\n').at(-1) || '{}';
