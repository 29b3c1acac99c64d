/**
 * The descriptions in the OpenAPI documents. They are read from the declaration files of kubernetes-models, unless
 * own-descriptions.ts has them. Build step only.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Describe } from '../../schemas/openapi/paths/document-schemas.js';
import { isAlpha, shortNameOf } from './extract.js';
import { ownDescriptions } from './own-descriptions.js';

/** Keyed by field name; `''` is the type itself. */
type Descriptions = Readonly<Record<string, string>>;

const ALPHA = 'This field is alpha and its feature gate is disabled, so it is not stored.';

const directoryOf = (name: string) => fileURLToPath(new URL('.', import.meta.resolve(name)));
const models = directoryOf('kubernetes-models');
const groups = readdirSync(models);
const read = new Map<string, Descriptions>();

export const describe: Describe = (type, field = '') => {
  if (isAlpha(type, field)) return ALPHA;
  const descriptions = read.get(type) ?? descriptionsOf(type);
  read.set(type, descriptions);
  return (Object.hasOwn(descriptions, field) && descriptions[field]) || undefined;
};

function descriptionsOf(type: string): Descriptions {
  const file = declarationFiles(type).find(existsSync);
  return { ...(file && parseComments(readFileSync(file, 'utf8'))), ...ownDescriptions[shortNameOf(type)] };
}

/** The candidates, best first. A type that became stable after the package's release is described by its last beta. */
function declarationFiles(type: string): string[] {
  const [, shared] = type.split('io.k8s.apimachinery.pkg.');
  if (shared) return [join(directoryOf('@kubernetes-models/apimachinery'), `${shared.replaceAll('.', '/')}.d.ts`)];
  const [prefix, version, name] = type.split('.').slice(-3) as [string, string, string];
  if (prefix === 'core') return [join(models, version, `${name}.d.ts`)];
  const group = groups.find((directory) => directory.split('.')[0] === prefix);
  if (!group) return [];
  return [version, `${version}beta2`, `${version}beta1`].map((other) => join(models, group, other, `${name}.d.ts`));
}

function parseComments(text: string): Descriptions {
  const [declaration] = text.split(/^\}$/m);
  const comments = declaration!.matchAll(/\/\*\*\n((?: +\*(?!\/).*\n)*) +\*\/\n(?:export | {4}"([^"]+)")/g);
  return Object.fromEntries([...comments].reverse().map(([, comment, field = '']) => [field, plainText(comment!)]));
}

/** Removes the asterisks, tags and escapes of a doc comment. */
function plainText(comment: string): string {
  return comment
    .split('\n')
    .map((line) => line.replace(/^ +\* ?/, ''))
    .filter((line) => !/^@(deprecated|format|default|enum)\b/.test(line))
    .join('\n')
    .replaceAll('\\*', '*')
    .trim();
}
