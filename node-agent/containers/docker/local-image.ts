/** Builds images from the machine's static busybox. Tests and the demo use them when no registry is reachable. */
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { busyboxArchive, type BusyboxOptions } from '../busybox-archive.js';

export interface BusyboxImageOptions extends BusyboxOptions {
  /**
   * Dockerfile instructions that `docker import` takes: CMD, ENTRYPOINT, ENV, EXPOSE, USER, WORKDIR, LABEL, VOLUME,
   * ONBUILD.
   */
  readonly changes?: readonly string[];
}

const CONTENT_LABEL = 'io.troupe.content';

/** Builds the image `tag` (`name:tag`) and returns its ID. Does nothing if the tag already has this content. */
export async function buildBusyboxImage(
  docker: Docker,
  tag: string,
  options: BusyboxImageOptions = {},
): Promise<string> {
  const colon = tag.lastIndexOf(':');
  const archive = await busyboxArchive(options);
  const changes = ['ENV PATH=/bin:/usr/bin:/sbin:/usr/sbin', 'CMD ["sh"]', ...(options.changes ?? [])];
  const content = createHash('sha256').update(archive).update(changes.join('\n')).digest('hex');
  const existing = await docker
    .getImage(tag)
    .inspect()
    .catch(() => undefined);
  if (existing?.Config.Labels?.[CONTENT_LABEL] === content) return existing.Id;
  changes.push(`LABEL ${CONTENT_LABEL}=${content}`);
  const target = { repo: tag.slice(0, colon), tag: tag.slice(colon + 1), changes };
  const answer = await text(await docker.importImage(Readable.from([archive]), target));
  const last = JSON.parse(answer.trim().split('\n').at(-1) ?? '{}') as {
    status?: string;
    errorDetail?: { message?: string };
  };
  if (!last.status?.startsWith('sha256:'))
    throw new Error(last.errorDetail?.message ?? `unexpected response from docker import: ${answer}`);
  return last.status;
}
