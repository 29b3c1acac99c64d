/** Serves one repository in a directory with restic's REST protocol, in the layout of restic's local backend. */
import { createReadStream } from 'node:fs';
import { mkdir, open, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import type { Random } from '../../../runtime/process/random.js';
import { flushDirectory } from '../../../runtime/process/sync-directory.js';

const TYPES = ['data', 'index', 'keys', 'locks', 'snapshots'];
const FILE_NAME = /^[0-9a-f]{64}$/;
const STATUS_BY_CODE: Readonly<Record<string, number>> = {
  ENOENT: 404,
  EACCES: 403,
  EPERM: 403,
  EROFS: 403,
  ENOSPC: 507,
  EDQUOT: 507,
};

export class RestDirectory {
  constructor(
    private readonly root: string,
    private readonly random: Random,
  ) {}

  /** Never rejects. */
  async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    try {
      await this.#route(request, response);
      response.end();
    } catch (error) {
      if (response.headersSent) return void response.destroy();
      request.resume();
      response.writeHead(STATUS_BY_CODE[(error as NodeJS.ErrnoException).code ?? ''] ?? 500).end();
    }
  }

  async #route(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const { method, url = '' } = request;
    if (method === 'POST' && url === '/?create=true') return this.#create();
    const listed = TYPES.find((type) => url === `/${type}/`);
    if (method === 'GET' && listed) return this.#list(listed, response);
    const file = this.#fileOf(url);
    if (file === undefined) return response.writeHead(400);
    if (method === 'HEAD') return response.setHeader('Content-Length', (await stat(file)).size);
    if (method === 'GET') return send(file, request.headers.range, response);
    if (method === 'POST') return this.#save(file, request);
    return method === 'DELETE' ? rm(file) : response.writeHead(405);
  }

  #fileOf(url: string): string | undefined {
    if (url === '/config') return join(this.root, 'config');
    const [, type = '', name = '', ...rest] = url.split('/');
    if (!TYPES.includes(type) || !FILE_NAME.test(name) || rest.length > 0) return undefined;
    return join(this.root, type, type === 'data' ? name.slice(0, 2) : '', name);
  }

  async #create(): Promise<void> {
    for (const type of TYPES) await createDurably(join(this.root, type));
  }

  async #list(type: string, response: ServerResponse): Promise<void> {
    const files: { name: string; size: number }[] = [];
    for (const { parentPath, name } of await readdir(join(this.root, type), { recursive: true, withFileTypes: true })) {
      const size = FILE_NAME.test(name) ? await sizeOf(join(parentPath, name)) : undefined;
      if (size !== undefined) files.push({ name, size });
    }
    response.setHeader('Content-Type', 'application/vnd.x.restic.rest.v2').write(JSON.stringify(files));
  }

  async #save(file: string, content: IncomingMessage): Promise<void> {
    // Fails if the target's disk has been unmounted, instead of creating the repository below the mount point.
    await stat(this.root);
    await createDurably(dirname(file));
    const temporary = `${file}-tmp-${this.random.uuid()}`;
    try {
      // Destroying the request would close the connection before restic has learned the cause.
      await writeFile(temporary, content.iterator({ destroyOnReturn: false }), { flag: 'wx', mode: 0o600 });
      await flushFile(temporary);
      await rename(temporary, file);
      await flushDirectory(dirname(file));
    } finally {
      await rm(temporary, { force: true });
    }
  }
}

async function send(file: string, range: string | undefined, response: ServerResponse): Promise<void> {
  const { size } = await stat(file);
  const [, first, last] = /^bytes=(\d+)-(\d*)$/.exec(range ?? '') ?? [];
  const [start, end] = [Number(first ?? 0), Math.min(last ? Number(last) : size, size - 1)];
  if (start > end) return void response.writeHead(range ? 416 : 200);
  if (range) response.setHeader('Content-Range', `bytes ${start}-${end}/${size}`);
  response.writeHead(range ? 206 : 200, { 'Content-Length': end - start + 1 });
  await pipeline(createReadStream(file, { start, end }), response);
}

async function createDurably(directory: string): Promise<void> {
  const first = await mkdir(directory, { recursive: true, mode: 0o700 });
  for (let created = directory; first && created.startsWith(first); created = dirname(created))
    await flushDirectory(dirname(created));
}

async function flushFile(file: string): Promise<void> {
  const handle = await open(file, 'r+');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

/** Undefined if the file has been removed meanwhile. */
const sizeOf = (file: string): Promise<number | undefined> =>
  stat(file).then(
    ({ size }) => size,
    (error: NodeJS.ErrnoException) => (error.code === 'ENOENT' ? undefined : Promise.reject(error)),
  );
