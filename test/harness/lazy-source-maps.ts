/**
 * Makes stack traces name the TypeScript sources. ava has Node.js read the source map of every module that is loaded,
 * which takes two fifths of the time to load them. This reads only the maps of the files in a trace.
 */
import { existsSync, readFileSync } from 'node:fs';
import { SourceMap, setSourceMapsSupport } from 'node:module';
import { fileURLToPath } from 'node:url';

const LOCATION = /(file:\/\/[^\s:]+\.js):(\d+):(\d+)/g;
const maps = new Map<string, SourceMap | undefined>();

function readMap(url: string): SourceMap | undefined {
  const file = new URL(`${url}.map`);
  return existsSync(file) ? new SourceMap(JSON.parse(readFileSync(file, 'utf8'))) : undefined;
}

function toSourceLocation(location: string, url: string, line: string, column: string): string {
  if (!maps.has(url)) maps.set(url, readMap(url));
  const origin = maps.get(url)?.findOrigin(Number(line), Number(column));
  if (origin === undefined || !('fileName' in origin)) return location;
  return `${fileURLToPath(new URL(origin.fileName, url))}:${origin.lineNumber}:${origin.columnNumber}`;
}

setSourceMapsSupport(false);
const formatTrace = Error.prepareStackTrace.bind(Error);
Error.prepareStackTrace = (error, frames): string =>
  String(formatTrace(error, frames)).replace(LOCATION, toSourceLocation);
