/**
 * Sends an API request from inside a pod. On the host, the rules of another cluster could match the Service address
 * first.
 */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import type { KubectlSession } from './kubectl-session.js';

/** The test image has no TLS client, so the host's Node sends the request from the pod's network namespace. */
const program = `
  const { CA: ca, TOKEN: token, URL: url } = process.env;
  require('node:https')
    .get(url, { ca, headers: { authorization: 'Bearer ' + token } }, (answer) => console.log(answer.resume().statusCode))
    .on('error', ({ message }) => console.log(message));
`;

/** Returns the status or the error message. The caller is the default service account of the session's namespace. */
export async function requestApiFromPod(
  k: KubectlSession,
  pod: string,
  path: string,
  host = '10.96.0.1',
): Promise<string> {
  const [{ containerID }] = (await k.get(`pod ${pod}`)).status.containerStatuses;
  const { State } = await new Docker().getContainer(containerID.replace('docker://', '')).inspect();
  const ca = await k.ok("config view --raw -o jsonpath='{.clusters[0].cluster.certificate-authority-data}'");
  const env = {
    CA: Buffer.from(ca, 'base64').toString(),
    TOKEN: (await k.ok('create token default')).trim(),
    URL: `https://${host}${path}`,
  };
  const inPod = ['-t', String(State.Pid), '-n', process.execPath, '-e', program];
  const { stdout } = await promisify(execFile)('nsenter', inPod, { env: { ...process.env, ...env } });
  return stdout.trim();
}
