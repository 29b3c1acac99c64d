/** Lists the third-party code in Troupe's staged runtime files. */
import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { type Component, licenseTextIn, npmComponent, packageDirectoriesOf } from '../licenses/components.js';
import { readNotices } from '../licenses/notices.js';
import { PACKAGED_NODE_DIRECTORY, PACKAGED_NODE_VERSION } from './packaged-node.js';

/** The C libraries that are compiled into lmdb's native module. */
const LINKED = [
  { name: 'liblmdb', header: 'lmdb/libraries/liblmdb/lmdb.h', license: 'OLDAP-2.8' },
  { name: 'lz4', header: 'lz4/lib/lz4.h', license: 'BSD-2-Clause' },
];

/** `root` is a checkout that has been built. */
export function runtimeComponents(root: string, staged: string): Component[] {
  const modules = packageDirectoriesOf(globSync('node_modules/**/package.json', { cwd: staged }));
  const version = PACKAGED_NODE_VERSION;
  return [
    ...['bundle', 'dashboard', 'sdk-package'].flatMap((name) => readNotices(path.join(root, 'build', name))),
    ...modules.map((directory) => npmComponent(root, path.resolve(staged, directory))),
    ...LINKED.map((library) => linkedComponent(root, library)),
    npmComponent(root, 'node_modules/node-addon-api'), // C++ headers, which lmdb's native module also contains.
    {
      name: 'node',
      version,
      purl: `pkg:generic/node@${version}`,
      cpe: `cpe:2.3:a:nodejs:node.js:${version}:*:*:*:*:*:*:*`,
      license: 'MIT',
      // This includes the licenses of V8, OpenSSL and Node's other libraries.
      text: licenseTextIn(path.join(staged, PACKAGED_NODE_DIRECTORY)),
    },
  ];
}

function linkedComponent(root: string, { name, header, license }: (typeof LINKED)[number]): Component {
  const file = path.join(root, 'node_modules/lmdb/dependencies', header);
  const numbers = readFileSync(file, 'utf8').matchAll(/_VERSION_(?:MAJOR|MINOR|PATCH|RELEASE)\s+(\d+)/g);
  const version = Array.from(numbers, ([, number]) => number).join('.');
  return { name, version, purl: `pkg:generic/${name}@${version}`, license, text: licenseTextIn(path.dirname(file)) };
}
