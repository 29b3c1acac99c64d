/**
 * A Lua script that Redis caches by its SHA-1. Scripts are strings in TypeScript files, so that they need no special
 * handling in the build.
 */
import { createHash } from 'node:crypto';

export interface RedisScript {
  readonly name: string;
  readonly text: string;
  readonly sha: string;
}

/**
 * How a script behaves at the memory limit:
 * - `writes`: rejected as a whole above maxmemory.
 * - `frees`: also runs above maxmemory, because it frees more than it allocates or writes very little.
 * - `reads`: writes nothing.
 */
type ScriptKind = 'writes' | 'frees' | 'reads';

const FLAGS: Readonly<Record<ScriptKind, string>> = {
  writes: '#!lua\n',
  frees: '#!lua flags=allow-oom\n',
  reads: '#!lua flags=no-writes\n',
};

export function redisScript(name: string, kind: ScriptKind, body: string): RedisScript {
  const text = FLAGS[kind] + body;
  return { name, text, sha: createHash('sha1').update(text).digest('hex') };
}
