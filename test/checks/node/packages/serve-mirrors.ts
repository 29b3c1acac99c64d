/** `serve-mirrors.js PORT APT NPM` serves the directories of local-mirrors.ts on the loopback address until its input closes. */
import { createReadStream, statSync } from 'node:fs';
import { createServer } from 'node:http';
import path from 'node:path';
import { pipeline } from 'node:stream';

const [port, apt, npm] = process.argv.slice(2) as [string, string, string];

function fileOf(url: string): string {
  if (url.startsWith('/apt/')) return path.join(apt, path.basename(url));
  if (url.endsWith('.tgz')) return path.join(npm, path.basename(url));
  return path.join(npm, 'index', encodeURIComponent(decodeURIComponent(url.slice('/npm/'.length))));
}

createServer(({ url }, response) => {
  const file = fileOf(url!);
  const found = statSync(file, { throwIfNoEntry: false });
  if (!found?.isFile()) return void response.writeHead(404, { 'content-length': 0 }).end();
  pipeline(createReadStream(file), response.writeHead(200, { 'content-length': found.size }), () => {});
}).listen(Number(port), '127.0.0.1', () => process.stdout.write('listening\n'));

process.stdin.on('end', () => process.exit()).resume();
