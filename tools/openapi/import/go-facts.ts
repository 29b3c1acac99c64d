/** Adds what only the Go declarations show: which zero values are omitted, pointers, and the names of types. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { ExtractedField, ExtractedTypes } from '../extract.js';
import { zeroValues } from '../../../schemas/openapi/scalars.js';

interface GoField {
  /** As written, except that named types have their full definition name: `[]*io.k8s.api.core.v1.Capability`. */
  readonly type: string;
  /** Empty for a struct whose fields JSON inlines. */
  readonly jsonName: string;
  readonly omitsEmpty: boolean;
  readonly omitsZero: boolean;
  readonly hasDefault: boolean;
}

const builtIn = /^(string|bool|byte|u?int(32|64)?|float64)$/;

/** Changes `types` in place. Returns the fields that have a `+default` marker. */
export function addGoFacts(types: ExtractedTypes, packageDirectory: (type: string) => string): Set<ExtractedField> {
  const structs = new Map<string, GoField[]>();
  const aliases = new Map<string, string>();
  const fieldsOf = (type: string): GoField[] => {
    if (!structs.has(type)) readPackage(packageDirectory(type), type.slice(0, type.lastIndexOf('.')), structs, aliases);
    const fields = structs.get(type) ?? fieldsOf(aliases.get(type) ?? fail(`no Go struct for ${type}`));
    return fields.flatMap((field) => (field.jsonName ? [field] : fieldsOf(field.type)));
  };
  const withDefault = new Set<ExtractedField>();
  for (const [type, { fields }] of Object.entries(types)) {
    const declared = fieldsOf(type);
    for (const [name, field] of Object.entries(fields)) {
      const go = declared.find(({ jsonName }) => jsonName === name) ?? fail(`no Go field for ${type}.${name}`);
      Object.assign(field, factsOf(field, go, aliases));
      if (go.hasDefault) withDefault.add(field);
    }
  }
  return withDefault;
}

function fail(message: string): never {
  throw new Error(message);
}

function factsOf(field: ExtractedField, go: GoField, aliases: ReadonlyMap<string, string>): ExtractedField {
  const isPointer = go.type.startsWith('*');
  const isPlain = /^(string|boolean|int32|int64|double|byte)$/.test(field.type ?? '');
  const written = /io\.k8s\.[\w.-]+$/.exec(go.type)?.[0];
  const name = (aliases.get(written ?? '') ?? written)?.split('.').slice(-2).join('.');
  const isWhole = field.shape !== undefined && !/^\*?(\[\]|map\[)/.test(go.type);
  return {
    goType: name && (isWhole ? `=${name}` : isPlain ? name : undefined),
    dropZero: ((isPlain || field.shape) && go.omitsEmpty && !isPointer) || undefined,
    unset: unsetValueOf(field, go),
  };
}

/** `omitempty` has no effect on a struct, which times, quantities and arbitrary JSON are too. */
function unsetValueOf({ shape, ref, type = 'any' }: ExtractedField, go: GoField): ExtractedField['unset'] {
  if (go.omitsZero) return undefined;
  if (go.type.startsWith('*') || shape || type === 'byte') return go.omitsEmpty ? undefined : null;
  if (ref) return {};
  if (go.omitsEmpty && /^(string|boolean|int32|int64|double)$/.test(type)) return undefined;
  return zeroValues[type] as ExtractedField['unset'];
}

function readPackage(directory: string, scope: string, structs: Map<string, GoField[]>, aliases: Map<string, string>) {
  for (const file of readdirSync(directory)) {
    if (!file.endsWith('.go') || /_test\.go$|generated/.test(file)) continue;
    const text = readFileSync(join(directory, file), 'utf8');
    const qualify = qualifier(text, scope);
    for (const [, name, type] of text.matchAll(/^type (\w+) = (\S+)$/gm))
      aliases.set(`${scope}.${name}`, qualify(type!));
    for (const [, name, body] of text.matchAll(/^type (\w+) struct ?\{(\}|\n[^]*?^\})/gm))
      structs.set(`${scope}.${name}`, parseFields(body!, qualify));
  }
}

/** Returns a function that replaces the last name in a Go type with its full definition name. */
function qualifier(text: string, scope: string): (type: string) => string {
  const imports = [...text.matchAll(/^(?:import |\t)(?:(\w+) )?"k8s\.io\/(\S+)"$/gm)];
  const scopes = new Map(
    imports.map(([, as, path]) => [as ?? basename(path!), `io.k8s.${path!.replaceAll('/', '.')}`]),
  );
  return (type) =>
    type.replace(/(?:(\w+)\.)?(\w+)$/, (whole, from: string | undefined, name: string) =>
      builtIn.test(whole) ? whole : `${from ? scopes.get(from) : scope}.${name}`,
    );
}

function parseFields(body: string, qualify: (type: string) => string): GoField[] {
  const fields = body.matchAll(/((?:^\t\/\/.*\n)*)^\t(?:\w+ +)?([^\s/]+) +`[^`]*?json:"([^"]*)"/gm);
  return [...fields].map(([, comment, type, tag]) => {
    const [jsonName = '', ...options] = tag!.split(',');
    const hasDefault = comment!.includes('+default=');
    const [omitsEmpty, omitsZero] = [options.includes('omitempty'), options.includes('omitzero')];
    return { type: qualify(type!), jsonName, omitsEmpty, omitsZero, hasDefault };
  });
}
