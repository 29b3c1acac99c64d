/** Completes field names and values from the server's OpenAPI v3 documents. */
import type { Completion, CompletionContext, CompletionResult } from '@codemirror/autocomplete';
import { request } from '../api/request.js';
import { visibleText } from '../ui/text.js';
import { splitDocuments } from './manifest-text.js';
import { pathAtEnd, resolve, type Schema, schemaAt, type Schemas } from '../../schemas/dashboard/schema-path.js';

const documents = new Map<string, Promise<Schemas>>();
const DESCRIPTION_LENGTH_MAX = 600;

async function fetchSchemas(apiVersion: string): Promise<Schemas> {
  const { paths } = await request<{ paths: Record<string, { serverRelativeURL: string }> }>('/openapi/v3');
  const url = paths[`${apiVersion.includes('/') ? 'apis' : 'api'}/${apiVersion}`]?.serverRelativeURL;
  if (!url?.startsWith('/openapi/v3/')) throw new Error(`no schema for ${apiVersion}`);
  return (await request<{ components: { schemas: Schemas } }>(url)).components.schemas;
}

/** Empty if the document cannot be loaded; the next call tries again. */
function loadSchemas(apiVersion: string): Promise<Schemas> {
  const loading =
    documents.get(apiVersion) ??
    fetchSchemas(apiVersion).catch(() => {
      documents.delete(apiVersion);
      return {};
    });
  documents.set(apiVersion, loading);
  return loading;
}

function fieldCompletions(schemas: Schemas, parent: Schema, column: number): Completion[] {
  const nextLine = `\n${' '.repeat(column + 2)}`;
  return Object.entries(parent.properties ?? {}).map(([label, property]) => {
    const { type = '', description = '' } = resolve(schemas, property);
    const isRequired = parent.required?.includes(label);
    return {
      label,
      detail: isRequired ? `${type}, required` : type,
      boost: isRequired ? 1 : 0,
      info:
        visibleText(
          description.length > DESCRIPTION_LENGTH_MAX
            ? `${description.slice(0, DESCRIPTION_LENGTH_MAX)}…`
            : description,
        ) || undefined,
      apply: `${label}:${{ object: nextLine, array: `${nextLine}- ` }[type] ?? ' '}`,
    };
  });
}

export async function completeFromSchema({
  state,
  pos,
  explicit,
}: CompletionContext): Promise<CompletionResult | null> {
  const line = state.sliceDoc(state.doc.lineAt(pos).from, pos);
  const [typed, lead = '', key, word = ''] = /^( *(?:- +)*)(?:([\w.-]+): +)?(\w*)$/.exec(line) ?? [];
  if (typed === undefined || (word === '' && !explicit && !key)) return null;
  const { text, offset } = splitDocuments(state.doc.toString()).findLast((section) => section.offset <= pos)!;
  const [apiVersion, kind] = ['apiVersion', 'kind'].map(
    (field) => new RegExp(`^${field}: *["']?([\\w./-]+)`, 'm').exec(text)?.[1],
  );
  if (!apiVersion || !kind) return null;
  const schemas = await loadSchemas(apiVersion);
  const schema = schemaAt(schemas, kind, [...pathAtEnd(text.slice(0, pos - offset)), ...(key ? [key] : [])]);
  if (!schema) return null;
  const values = schema.enum ?? (schema.type === 'boolean' ? [true, false] : []);
  const options =
    key || values.length > 0
      ? values.map((value) => ({ label: String(value) }))
      : fieldCompletions(schemas, schema, lead.length);
  return { from: pos - word.length, options, validFor: /^\w*$/ };
}
