/** Finds the schema at the cursor. It goes by indentation, because text that is being typed is rarely valid YAML. Pure. */

export interface Schema {
  readonly $ref?: string;
  readonly allOf?: readonly Schema[];
  readonly type?: string;
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly required?: readonly string[];
  readonly enum?: readonly unknown[];
  readonly 'x-kubernetes-group-version-kind'?: readonly { readonly kind: string }[];
}

export type Schemas = Readonly<Record<string, Schema>>;

/** The step into an item of a list. */
const ITEM = '-';

/** The keys above the last line of `text`, with `-` for list items. */
export function pathAtEnd(text: string): string[] {
  const lines = text.split('\n');
  const open: { column: number; step: string }[] = [];
  const close = (column: number, isItem: boolean): void => {
    // A list may be indented as far as its key.
    const encloses = (parent: { column: number; step: string }): boolean =>
      parent.column < column || (parent.column === column && isItem && parent.step !== ITEM);
    while (open.length > 0 && !encloses(open.at(-1)!)) open.pop();
  };
  for (const [index, line] of lines.entries()) {
    const isLast = index === lines.length - 1;
    if (!isLast && /^\s*(#|$)/.test(line)) continue;
    const [, lead = '', key] = /^( *(?:-(?: +|$))*)(?:["']?([^\s"':#]+)["']?:(?=\s|$))?/.exec(line)!;
    for (const { index: column } of lead.matchAll(/-/g)) {
      close(column, true);
      open.push({ column, step: ITEM });
    }
    close(lead.length, false);
    if (key && !isLast) open.push({ column: lead.length, step: key });
  }
  return open.map(({ step }) => step);
}

/** Follows a reference, keeping the description at the place of use. */
export function resolve(schemas: Schemas, schema: Schema): Schema {
  const reference = schema.$ref ?? schema.allOf?.[0]?.$ref;
  return reference ? { ...schemas[reference.split('/').at(-1)!], ...schema } : schema;
}

export function schemaAt(schemas: Schemas, kind: string, path: readonly string[]): Schema | undefined {
  let schema = Object.values(schemas).find((each) =>
    each['x-kubernetes-group-version-kind']?.some((type) => type.kind === kind),
  );
  for (const step of path) {
    const next = step === ITEM ? schema?.items : (schema?.properties?.[step] ?? schema?.additionalProperties);
    schema = typeof next === 'object' ? resolve(schemas, next) : undefined;
  }
  return schema;
}
