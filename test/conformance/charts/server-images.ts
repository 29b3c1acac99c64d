/** Builds images of real servers from Debian's packages, because the tests have no registry. */
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import type Docker from 'dockerode';
import { buildBusyboxImage } from '../../../node-agent/containers/docker/local-image.js';
import { root } from '../../harness/source-rules.js';

const postgresPrograms = ['postgres', 'initdb', 'pg_ctl', 'pg_isready', 'pg_dump', 'psql', 'createdb'];
const postgresTemplates = '{*,timezonesets/*,tsearch_data/*,extension/plpgsql*}';
const postgresLibraries = '{plpgsql,dict_snowball}.so';
/** Where `npm test` has unpacked a package, or else the machine's root. */
const rootOf = (name: string): string =>
  existsSync(path.join(root, 'build', name, 'usr')) ? path.join(root, 'build', name) : '/';
const [postgresRoot, redisRoot] = [rootOf('postgresql'), rootOf('redis-server')];
const redisPrograms = ['redis-server', 'redis-cli'].map((name) => path.join(redisRoot, 'usr/bin', name));
const users = 'root:x:0:0:root:/root:/bin/sh\npostgres:x:999:999::/var/lib/postgresql:/bin/sh\n';

/** Returns undefined if both servers are unpacked or installed. On CI they must be. */
export function whyNoServers(): string | undefined {
  const missing = [
    ...(postgresFolder() ? [] : ['postgresql']),
    ...(redisPrograms.every((program) => existsSync(program)) ? [] : ['redis-server']),
  ];
  if (missing.length === 0) return undefined;
  const why = `these packages of Debian's are not installed: ${missing.join(', ')}`;
  if (process.env['CI']) throw new Error(`${why}, and on CI nothing is skipped`);
  return why;
}

/** The newest version's directory, such as `/usr/lib/postgresql/15`. */
const postgresFolder = (): string | undefined =>
  globSync(path.join(postgresRoot, 'usr/lib/postgresql/*')).sort().at(-1);

/** Idempotent: images with the same content are reused. */
export async function makeServerImages(docker: Docker): Promise<void> {
  const folder = postgresFolder()!;
  const programs = postgresPrograms.map((name) => path.join(folder, 'bin', name));
  const libraries = globSync(path.join(folder, 'lib', postgresLibraries));
  const templates = globSync(path.join(postgresRoot, 'usr/share/postgresql', path.basename(folder), postgresTemplates));
  const start = readFileSync(path.join(root, 'test', 'conformance', 'charts', 'start-postgresql.sh'));
  await buildBusyboxImage(docker, 'troupe/test-postgresql:1', {
    files: {
      ...contentOf([...withLibraries([...programs, ...libraries], postgresRoot), ...templates], postgresRoot),
      '/etc/passwd': { content: users },
      '/usr/bin/start-postgresql': { content: start, executable: true },
    },
    changes: [
      `ENV PATH=/bin:/usr/bin:/${path.relative(postgresRoot, folder)}/bin TZ=GMT`,
      'ENTRYPOINT ["start-postgresql"]',
      'CMD ["postgres"]',
    ],
  });
  await buildBusyboxImage(docker, 'troupe/test-redis:1', {
    files: contentOf(withLibraries(redisPrograms, redisRoot), redisRoot),
  });
}

export const CURL_IMAGE = 'troupe/test-curl:1';

/** Busybox's wget does not verify certificates, so it cannot show whether a pod trusts the API server. */
export async function makeCurlImage(docker: Docker): Promise<void> {
  await buildBusyboxImage(docker, CURL_IMAGE, { files: contentOf(withLibraries(['/usr/bin/curl'])) });
}

/** Adds the shared libraries that the executables are linked against, from `unpacked` or from the machine. */
export function withLibraries(programs: readonly string[], unpacked = '/'): string[] {
  const directories = unpacked === '/' ? [] : globSync(path.join(unpacked, '{usr/,}lib/*-linux-gnu*'));
  const env = { ...process.env, LD_LIBRARY_PATH: directories.join(':') };
  const told = execFileSync('ldd', [...programs], { encoding: 'utf8', env });
  return [...new Set([...programs, ...[...told.matchAll(/(\/\S+) \(0x/g)].map(([, library]) => library!)])];
}

/** Files below `unpacked` get the paths that they would have if installed. */
export function contentOf(
  paths: readonly string[],
  unpacked = '/',
): Record<string, { content: Uint8Array; executable: boolean }> {
  const files = paths.filter((file) => statSync(file).isFile());
  return Object.fromEntries(
    files.map((file) => [
      file.replace(`${unpacked}/`, '/'),
      { content: readFileSync(file), executable: (statSync(file).mode & 0o100) !== 0 },
    ]),
  );
}
