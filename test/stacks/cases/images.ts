/** Builds the images that the stacks name, from this machine's programs, because the check has no registry. */
import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { buildBusyboxImage } from '../../../node-agent/containers/docker/local-image.js';
import { Progress } from '../../../server/process/progress.js';
import { ensureServer } from '../../../tools/test-runner/test-servers.js';
import { contentOf, makeServerImages, whyNoServers, withLibraries } from '../../conformance/charts/server-images.js';
import { root } from '../../harness/source-rules.js';

const dockerfiles = path.join(root, 'test', 'stacks', 'cases', 'images');
/** The base of the image that `blog` builds. */
const BLOG_BASE = 'troupe/test-postgresql:1';

/** Builds `troupe/stack-NAME:1` for each directory in `images/`. Returns the names that the stacks use. Idempotent. */
export async function makeStackImages(docker: Docker): Promise<string[]> {
  const missing = whyNoServers();
  if (missing) throw new Error(`cannot build the stacks' images: ${missing}`);
  await makeServerImages(docker);
  await buildBusyboxImage(docker, 'troupe/stack-nginx-base:1', { files: await nginxFiles() });
  const built = await Promise.all(readdirSync(dockerfiles).map((name) => buildStackImage(docker, name)));
  return [...built, BLOG_BASE];
}

/** The program and its libraries, by their paths in an image. */
export async function nginxFiles() {
  const nginx = await findNginx();
  const { [nginx]: program, ...libraries } = contentOf(withLibraries([nginx]));
  return { ...libraries, '/usr/bin/nginx': program! };
}

/** Returns the machine's nginx, or else Debian's, which is unpacked where `npm test` keeps it. */
async function findNginx(): Promise<string> {
  const directory = path.join(root, 'build', 'nginx');
  const server = await ensureServer('nginx', directory, new Progress());
  const program = ['/', directory].map((prefix) => path.join(prefix, 'usr/sbin/nginx')).find(existsSync);
  if (program) return program;
  throw new Error(`cannot build the nginx image: ${server.kind === 'absent' ? server.reason : 'no /usr/sbin/nginx'}`);
}

export async function buildStackImage(docker: Docker, name: string): Promise<string> {
  const context = path.join(dockerfiles, name);
  const options = { t: `troupe/stack-${name}:1`, networkmode: 'none' };
  const output = await text(await docker.buildImage({ context, src: readdirSync(context) }, options));
  const { error } = JSON.parse(output.trim().split('\n').at(-1) ?? '{}') as { error?: string };
  if (error) throw new Error(`cannot build ${options.t}: ${error}\n${output}`);
  return options.t;
}
