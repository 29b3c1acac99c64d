/** Shorthands for the cases' questions. Answers are trimmed. */
import type { HttpRequest, Question, RunningStack, StoredData } from '../stack-case.js';

type Ask = Question['ask'];

/** The routes of the application in `images/app`. */
export const API = '/cgi-bin/api';

/** Repeated until the answer is `expected`. */
export const soon = (title: string, ask: Ask, expected: string): Question => ({ title, ask, expected });

/** The first answer counts. */
export const once = (title: string, ask: Ask, expected: string): Question => ({ title, ask, expected, once: true });

/** The body of a successful response, or else the status. */
export const get =
  (port: number, path: string, request?: HttpRequest): Ask =>
  async (stack) => {
    const { status, body } = await stack.http(port, path, request);
    if (status === 0) return 'no response';
    return status === 200 ? body.trim() : `status ${status}`;
  };

export const post = (port: number, path: string, body: string): Ask => get(port, path, { method: 'POST', body });

/** What a shell script prints in a service's container. */
export const sh =
  (service: string, script: string, project?: string): Ask =>
  async (stack) =>
    (await stack.exec(service, ['sh', '-c', script], project)).stdout.trim();

export const variable = (service: string, name: string): Ask => sh(service, `echo "\${${name}-not set}"`);

export const write = (service: string, file: string): Ask =>
  sh(service, `touch ${file} 2> /dev/null && echo written || echo refused`);

/** `open` or `closed`. */
export const reach = (service: string, host: string, port: number, project?: string): Ask =>
  sh(service, `reach ${host} ${port}`, project);

interface Container {
  readonly service: string;
  readonly project?: string;
}

/** Connects to the address of a container on one network, so that a name that does not resolve cannot pass as isolation. */
export const reachAddress =
  (from: Container, to: Container, port: number): Ask =>
  async (stack: RunningStack) => {
    const address = await sh(to.service, 'hostname -i', to.project)(stack);
    if (!/^[\d.]+$/.test(address)) return `${to.service} has no single address: ${address}`;
    return reach(from.service, address, port, from.project)(stack);
  };

/** Data that is posted to a route and read back from it. */
export const posted = (port: number, path: string, body: string, expected = body): StoredData => ({
  write: post(port, path, body),
  read: get(port, path),
  expected,
});
