/**
 * Reads the API types from the declaration files of kubernetes-models, which contain full type names and descriptions.
 * Build step only.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { ModelField, Model, Models } from '../../schemas/openapi/paths/models.js';
import { addMetricsModels } from './metrics-models.js';

const prefixes: Record<string, string> = {
  'apiextensions.k8s.io': 'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions',
  'apiregistration.k8s.io': 'io.k8s.kube-aggregator.pkg.apis.apiregistration',
};

/** Only stable API versions are served by default. */
const isStable = (version: string) => /^v\d+$/.test(version);

/** Reads all stable types, and those of apimachinery and metrics.k8s.io. */
export function readModels(): Models {
  const built: Models = { models: new Map(), names: new Map() };
  const home = directoryOf('kubernetes-models');
  readDirectory(built, home, 'v1', 'io.k8s.api.core.v1');
  for (const group of directoriesIn(home)) {
    if (group.startsWith('_') || group === 'v1') continue;
    const prefix = prefixes[group] ?? `io.k8s.api.${group.split('.')[0]}`;
    for (const version of directoriesIn(join(home, group)).filter(isStable))
      readDirectory(built, home, `${group}/${version}`, `${prefix}.${version}`);
  }
  readDirectory(built, directoryOf('@kubernetes-models/apimachinery'), '', 'io.k8s.apimachinery.pkg');
  addMetricsModels(built);
  return built;
}

const directoryOf = (name: string) => fileURLToPath(new URL('.', import.meta.resolve(name)));
const directoriesIn = (path: string) =>
  readdirSync(path, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => entry.name)
    .sort();

function readDirectory(into: Models, home: string, path: string, prefix: string): void {
  for (const entry of readdirSync(join(home, path), { withFileTypes: true })) {
    const inner = path ? `${path}/${entry.name}` : entry.name;
    if (entry.isDirectory()) {
      if (!entry.name.startsWith('_')) readDirectory(into, home, inner, `${prefix}.${entry.name}`);
    } else if (entry.name.endsWith('.d.ts') && entry.name !== 'index.d.ts') {
      readModel(into, home, inner, `${prefix}.${entry.name.slice(0, -5)}`);
    }
  }
}

function readModel(into: Models, home: string, path: string, schema: string): void {
  const text = readFileSync(join(home, path), 'utf8');
  const exported = /^export type \{ (?:\w+ as (IIo\w+)), (?:\w+ as (Io\w+)) \};$/m.exec(text);
  if (!exported) return;
  const [, reference, mangled] = exported;
  into.names.set(reference!, schema);
  const model: Model = {
    schema,
    description: '',
    fields: undefined,
    validator: join(home, '_schemas', `${mangled}.js`),
  };
  const body = /^export interface (\w+)(?: extends TypeMeta)? \{\n([^]*?)^\}$/m.exec(text);
  model.description = descriptionBefore(text, body ? body.index : text.indexOf('export type'));
  if (body) model.fields = readFields(body[2]!, body[1]!, reference!);
  const literal = (name: string) => model.fields?.find((field) => field.name === name)?.type.match(/^"(.*)"$/)?.[1];
  const [apiVersion, kind] = [literal('apiVersion'), literal('kind')];
  if (apiVersion && kind) {
    const [group, version] = apiVersion.includes('/') ? apiVersion.split('/') : ['', apiVersion];
    model.gvk = { group: group!, version: version!, kind };
  }
  into.models.set(schema, model);
}

function readFields(body: string, self: string, reference: string): ModelField[] {
  const fields: ModelField[] = [];
  let comment: string[] = [];
  const lines = body.split('\n');
  for (let at = 0; at < lines.length; at++) {
    const line = lines[at]!;
    if (/^ {4}(\/\*\*| \*)/.test(line)) {
      if (!line.includes('/**') && !line.includes('*/')) comment.push(line.slice(6));
      continue;
    }
    const start = /^ {4}"([^"]+)"(\?)?: (.*)$/.exec(line);
    if (!start) continue;
    let type = start[3]!;
    while (!type.endsWith(';') || (type.includes('{') && !/\}>?;$/.test(type))) type += ` ${lines[++at]!.trim()}`;
    fields.push({
      name: start[1]!,
      required: !start[2],
      type: type.slice(0, -1).replaceAll(new RegExp(`\\b${self}\\b`, 'g'), reference),
      description: toDescription(comment),
    });
    comment = [];
  }
  return fields;
}

function descriptionBefore(text: string, end: number): string {
  const before = text.slice(0, Math.max(end, 0));
  if (!before.trimEnd().endsWith('*/')) return '';
  const lines = before.slice(before.lastIndexOf('/**')).trimEnd().split('\n').slice(1, -1);
  return toDescription(lines.map((line) => line.slice(2)));
}

/** Converts the lines of a doc comment to a description, without tags and escapes. */
function toDescription(lines: readonly string[]): string {
  return lines
    .map((line) => line.replace(/^ /, ''))
    .filter((line) => !/^@(deprecated|format|default|enum)\b/.test(line))
    .join('\n')
    .replaceAll('\\*', '*')
    .trim();
}
