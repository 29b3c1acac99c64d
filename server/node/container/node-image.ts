/**
 * The image of the node's container: Node.js and the programs that the agent runs. Troupe's own files are copied in at
 * each start, so most upgrades keep the image.
 */
import { hash } from 'node:crypto';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import type { Engine } from '../../../node-agent/containers/docker/engine.js';
import { DockerImages } from '../../../node-agent/containers/docker/images.js';
import { tarArchive } from '../../../node-agent/containers/tar-archive.js';
import { SystemClock } from '../../../runtime/process/clock.js';
import { silentLogger } from '../../../runtime/process/logger.js';
import type { Progress } from '../../process/progress.js';
import { openMachineLogins } from '../machine-logins.js';
import { BASE_IMAGE, provideBaseImage } from './base-image.js';

export const NODE_PACKAGES = ['busybox-static', 'haproxy', 'iproute2', 'netbase', 'nftables'];
const REPOSITORY = 'troupe/node';

/** The container shares the PID namespace of the engine's machine, and uses that machine's own systemctl. */
const recipeFrom = (base: string): string => String.raw`FROM ${base}
RUN apt-get update \
  && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ${NODE_PACKAGES.join(' ')} \
  && rm -rf /var/lib/apt/lists/* \
  && printf '#!/bin/sh\nexec nsenter -t 1 -m systemctl "$@"\n' > /usr/local/bin/systemctl \
  && chmod 755 /usr/local/bin/systemctl
`;

const tagOf = (recipe: string): string => hash('sha256', recipe).slice(0, 12);

export const NODE_IMAGE = `${REPOSITORY}:${tagOf(recipeFrom(BASE_IMAGE))}`;

export const SERVER_PACKAGES = ['nats-server', 'redis-server'];

const SERVERS_RECIPE = String.raw`FROM ${NODE_IMAGE}
RUN apt-get update \
  && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ${SERVER_PACKAGES.join(' ')} \
  && rm -rf /var/lib/apt/lists/*
`;

/** For a distributed cluster on a machine that lacks NATS or Redis. */
export const SERVERS_IMAGE = `troupe/servers:${tagOf(SERVERS_RECIPE)}`;

const REPORT_EVERY_MS = 10_000;
/** The longest time without output from the build. */
const SILENCE_MS_MAX = 600_000;
const PROXY_VARIABLES = ['http_proxy', 'https_proxy', 'no_proxy'];

interface BuildMessage {
  readonly stream?: string;
  readonly error?: string;
  readonly errorDetail?: { readonly message?: string };
}

/** Builds the image unless the engine has it. Throws a one-line Error. */
export async function ensureNodeImage(engine: Engine, progress: Pick<Progress, 'print'>): Promise<void> {
  if (await engine.find((docker) => docker.getImage(NODE_IMAGE).inspect())) return;
  progress.print(`Building the node's image ${NODE_IMAGE} from ${BASE_IMAGE} (only once) …`);
  try {
    await build(engine, NODE_IMAGE, recipeFrom(await baseImageOf(engine, progress)), progress);
  } catch (error) {
    throw new Error(
      `failed to build the node's image: ${(error as Error).message}. The engine must reach Docker Hub, or TROUPE_NODE_IMAGE_MIRROR, and Debian's packages once. Otherwise load ${NODE_IMAGE} from another machine (see docs/install/laptop.md#the-nodes-container), or start a new cluster with --node-container off, which has no Services`,
    );
  }
}

/** Builds the image unless the engine has it. Throws a one-line Error. */
export async function ensureServersImage(engine: Engine, progress: Pick<Progress, 'print'>): Promise<void> {
  if (await engine.find((docker) => docker.getImage(SERVERS_IMAGE).inspect())) return;
  await ensureNodeImage(engine, progress);
  progress.print(`Building the image ${SERVERS_IMAGE} with NATS and Redis (only once) …`);
  await build(engine, SERVERS_IMAGE, SERVERS_RECIPE, progress).catch((error: Error) => {
    throw new Error(
      `failed to build the image with NATS and Redis: ${error.message}. The engine must reach Debian's packages once. Otherwise load ${SERVERS_IMAGE} from another machine, or install nats-server and redis-server before you create the cluster`,
    );
  });
}

/** Removes the images of other versions. The engine refuses while another cluster uses one. */
export async function removeOtherNodeImages(engine: Engine): Promise<void> {
  const images = await engine.call((docker) => docker.listImages({ filters: { reference: [REPOSITORY] } }));
  for (const tag of images.flatMap(({ RepoTags }) => RepoTags ?? []))
    if (/^troupe\/node:[0-9a-f]{12}$/.test(tag) && tag !== NODE_IMAGE)
      await engine.call((docker) => docker.getImage(tag).remove()).catch(() => {});
}

async function baseImageOf(engine: Engine, progress: Pick<Progress, 'print'>): Promise<string> {
  const clock = new SystemClock();
  const logins = openMachineLogins({ clock, logger: silentLogger });
  const source = { mirror: process.env['TROUPE_NODE_IMAGE_MIRROR'] || undefined, logins };
  let last = 'waiting for the registry';
  const reporting = setInterval(() => progress.print(`  ${last}`), REPORT_EVERY_MS);
  try {
    return await provideBaseImage(new DockerImages(engine, clock), source, (text) => (last = text));
  } finally {
    clearInterval(reporting);
  }
}

async function build(engine: Engine, tag: string, recipe: string, progress: Pick<Progress, 'print'>): Promise<void> {
  const context = tarArchive([{ kind: 'file', name: 'Dockerfile', content: Buffer.from(recipe), mode: 0o644 }]);
  const options = { t: tag, forcerm: true, buildargs: proxySettings() };
  const output = (await engine.call((docker) => docker.buildImage(Readable.from([context]), options))) as Readable;
  let [last, aptError, lastAt] = ['waiting for the engine', '', performance.now()];
  const reporting = setInterval(() => {
    if (performance.now() - lastAt > SILENCE_MS_MAX) output.destroy(new Error(`no progress after "${last}"`));
    else progress.print(`  ${last}`);
  }, REPORT_EVERY_MS);
  try {
    for await (const line of createInterface({ input: output })) {
      if (line.trim() === '') continue;
      const message = JSON.parse(line) as BuildMessage;
      const error = message.errorDetail?.message ?? message.error;
      if (error !== undefined) throw new Error(aptError || error.replaceAll(/\s+/g, ' '));
      [last, lastAt] = [describe(message) ?? last, performance.now()];
      // The engine's own error only quotes the command.
      aptError ||= /(?:W: Failed to fetch|\bE:) .*/.exec(textOf(message))?.[0] ?? '';
    }
  } finally {
    clearInterval(reporting);
    output.destroy();
  }
}

/** The engine colours a command's error output. */
const textOf = ({ stream = '' }: BuildMessage): string => stripVTControlCharacters(stream);

function describe(message: BuildMessage): string | undefined {
  return (
    textOf(message)
      .trim()
      .split(/[\r\n]/)
      .at(-1)
      ?.slice(0, 100) || undefined
  );
}

/** A proxy on the user's loopback address cannot be reached from a container. */
function proxySettings(): Record<string, string> {
  const given = PROXY_VARIABLES.map(
    (name) => [name, process.env[name] ?? process.env[name.toUpperCase()] ?? ''] as const,
  );
  return Object.fromEntries(given.filter(([, value]) => value && !/(\/\/|@)(localhost|127\.|\[::1\])/.test(value)));
}
