/** A worker's processes stay small by not loading the large packages that only a control plane uses. */
import path from 'node:path';
import test from 'ava';
import { build, type Plugin } from 'esbuild';

const compiled = path.resolve(import.meta.dirname, '../../../..');
const CONTROL_PLANE_PACKAGES = /^(@kubernetes\/client-node|ioredis|lmdb)(\/|$)/;

/** Returns the packages that loading the module imports, without those that it imports on demand. */
async function findImportedPackages(module: string): Promise<string[]> {
  const packages = new Set<string>();
  const collect: Plugin = {
    name: 'collect',
    setup: (bundler) =>
      bundler.onResolve({ filter: /.*/ }, ({ path: name, kind }) => {
        if (kind === 'dynamic-import') return { external: true };
        if (kind === 'entry-point' || name.startsWith('.')) return undefined;
        packages.add(name);
        return { external: true };
      }),
  };
  await build({
    entryPoints: [path.join(compiled, module)],
    bundle: true,
    format: 'esm',
    write: false,
    plugins: [collect],
  });
  return [...packages].filter((name) => CONTROL_PLANE_PACKAGES.test(name));
}

test("neither a worker's supervisor nor its agent imports the API client or a store", async (t) => {
  t.deepEqual(await findImportedPackages('fleet/supervisor/run.js'), []);
  t.deepEqual(await findImportedPackages('server/cluster/node.js'), []);
  t.deepEqual(await findImportedPackages('fleet/supervisor/monitor/run-monitored-agent.js'), []);
  t.true((await findImportedPackages('server/cluster/host.js')).includes('ioredis'));
});
