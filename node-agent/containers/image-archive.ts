/** Builds an image of one layer, in the format of `docker save`. Pure and reproducible. */
import { createHash } from 'node:crypto';
import { tarArchive } from './tar-archive.js';

export interface LayeredImage {
  /** With its tag, or empty. */
  readonly name: string;
  /** In Go's spelling. */
  readonly architecture: string;
  /** The image's files, as a tar archive. */
  readonly layer: Buffer;
  /** The `config` of an OCI image, such as `{ Cmd: ['sh'] }`. */
  readonly config: object;
}

export function imageArchive({ name, architecture, layer, config }: LayeredImage): Buffer {
  const rootfs = { type: 'layers', diff_ids: [`sha256:${createHash('sha256').update(layer).digest('hex')}`] };
  const file = (path: string, content: Buffer) => ({ kind: 'file' as const, name: path, content, mode: 0o644 });
  const json = (path: string, value: object) => file(path, Buffer.from(JSON.stringify(value)));
  return tarArchive([
    file('layer.tar', layer),
    json('config.json', { architecture, os: 'linux', config, rootfs }),
    json('manifest.json', [{ Config: 'config.json', RepoTags: name ? [name] : [], Layers: ['layer.tar'] }]),
  ]);
}
