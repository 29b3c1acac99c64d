/** Renders the TypeScript interfaces in schemas/api from the extract. */
import type { FieldShape, ScalarType } from '../../schemas/openapi/table.js';
import type { ExtractedType, ExtractedTypes } from './extract.js';

const scalars: Readonly<Record<ScalarType, string>> = {
  string: 'string',
  boolean: 'boolean',
  int32: 'number',
  int64: 'number',
  double: 'number',
  byte: 'string',
  quantity: 'number | string',
  intOrString: 'number | string',
  time: 'string',
  microTime: 'string',
  jsonSchema: 'unknown',
  any: 'unknown',
};

/** `io.k8s.api.apps.v1.Deployment` is `IDeployment` in the module `apps-v1`. */
const moduleOf = (type: string): string => type.split('.').slice(-3, -1).join('-');
const interfaceOf = (type: string): string => `I${type.split('.').at(-1)}`;
const namespaceOf = (module: string): string => module.replace('-v', 'V');

/** These fields are optional in requests, but every stored object has them. */
const isAlwaysSet = (type: string, field: string): boolean =>
  /\.apps\.v1\.(\w+Condition\.(type|status)|ControllerRevision\.revision)$/.test(`${type}.${field}`);

/** Returns the text of each declaration file by its name. */
export function declarationsOf(types: ExtractedTypes, version: string): Map<string, string> {
  const head = `// Generated from the types of Kubernetes ${version} by tools/openapi/import/main.ts. Do not edit.`;
  const files = new Map<string, string>();
  for (const [module, names] of Map.groupBy(Object.keys(types), moduleOf)) {
    const refs = names.flatMap((name) => Object.values(types[name]!.fields).flatMap(({ ref }) => ref ?? []));
    const imports = [...new Set(refs.map(moduleOf))]
      .filter((other) => other !== module)
      .map((other) => `\nimport type * as ${namespaceOf(other)} from './${other}.js';`);
    const interfaces = names.map((name) => declaration(name, types[name]!));
    files.set(`${module}.d.ts`, `${head}${imports.sort().join('')}\n\n${interfaces.join('\n')}`);
  }
  return files;
}

function declaration(type: string, { fields, gvk }: ExtractedType): string {
  const lines = Object.entries(fields).map(([name, field]) => {
    if (gvk && name === 'apiVersion') return `apiVersion: '${gvk.group && `${gvk.group}/`}${gvk.version}'`;
    if (gvk && name === 'kind') return `kind: '${gvk.kind}'`;
    return `${name.includes('-') ? `'${name}'` : name}${field.required || isAlwaysSet(type, name) ? '' : '?'}: ${typeOf(field, moduleOf(type))}`;
  });
  return `export interface ${interfaceOf(type)} {\n${lines.map((line) => `  ${line};\n`).join('')}}\n`;
}

function typeOf(field: FieldShape, module: string): string {
  const item = itemTypeOf(field, module);
  const list = item.includes('|') ? `(${item})[]` : `${item}[]`;
  if (field.shape === 'list') return list;
  if (field.shape) return `{ [key: string]: ${field.shape === 'map' ? item : list} }`;
  return item;
}

function itemTypeOf({ ref, type = 'any', enum: values }: FieldShape, module: string): string {
  if (ref) return moduleOf(ref) === module ? interfaceOf(ref) : `${namespaceOf(moduleOf(ref))}.${interfaceOf(ref)}`;
  return values ? values.map((value) => `'${value}'`).join(' | ') : scalars[type];
}
