/** Renders the page that compares the served API with Kubernetes v1.37. It has no side effects. */
import { backupDefinitions } from '../../../../schemas/backups/backup-definitions.js';
import type { CustomResourceDefinition } from '../../../../schemas/custom/definition.js';
import { helmDefinitions } from '../../../../schemas/helm/helm-definitions.js';
import { type ApiRow, verbNames } from './stable-api.js';

const verbs = Object.values(verbNames);
const keyOf = ({ groupVersion, resource }: ApiRow) => `${groupVersion} ${resource}`;

/** Describes how a row differs from Kubernetes, or returns '' if it does not. */
function difference(wanted: ApiRow, served: ApiRow | undefined): string {
  if (!served) return 'not served yet';
  const differing = (['kind', 'namespaced', 'shortNames', 'categories'] as const).filter(
    (field) => String(wanted[field]) !== String(served[field]),
  );
  return differing.map((field) => `${field} is ${String(served[field]) || 'none'}`).join(', ');
}

function cellOf(verb: string, wanted: ApiRow | undefined, served: ApiRow | undefined): string {
  const isServed = served?.verbs.includes(verb) ?? false;
  if (wanted?.verbs.includes(verb)) return isServed ? 'yes' : '**no**';
  return isServed ? 'more' : '';
}

interface Comparison {
  readonly groupVersion: string;
  readonly resource: string;
  readonly cells: readonly string[];
  readonly note: string;
}

function compared(stable: readonly ApiRow[], served: readonly ApiRow[]): Comparison[] {
  const known = new Map(served.map((row) => [keyOf(row), row]));
  const stableKeys = new Set(stable.map(keyOf));
  const rows = stable.map((row) => {
    const own = known.get(keyOf(row));
    return { ...row, cells: verbs.map((verb) => cellOf(verb, row, own)), note: difference(row, own) };
  });
  const more = served.filter((row) => !stableKeys.has(keyOf(row)));
  return [
    ...rows,
    ...more.map((row) => ({ ...row, cells: verbs.map((verb) => cellOf(verb, undefined, row)), note: "Troupe's own" })),
  ];
}

/** Returns a line for each row that is missing or differs from Kubernetes. */
export function shortcomings(stable: readonly ApiRow[], served: readonly ApiRow[]): string[] {
  return compared(stable, served)
    .filter(({ cells, note }) => cells.includes('**no**') || cells.includes('more') || note !== '')
    .map(({ groupVersion, resource, cells, note }) => {
      const wrong = verbs.filter((_, i) => cells[i] === '**no**' || cells[i] === 'more');
      return `${groupVersion} ${resource}: ${note || wrong.join(', ')}`;
    });
}

/** `test/reference/oracle/openapi` compares the documents. */
const openApiSection = `## Clients generated from the OpenAPI documents

\`/openapi/v2\` has the operation ids, tags, parameters and definitions of Kubernetes' own document, so that clients
generated from it have the same methods and classes; a test compares the two. \`/openapi/v3\` has the same content by group and
version. These differences are intentional:

| Troupe's document | Reason |
| --- | --- |
| has stable versions only, and \`metrics.k8s.io/v1beta1\`, but no \`/logs/\` | it describes what is served |
| lists JSON and YAML, and only JSON for discovery | responses are never protobuf or CBOR |
| omits defaults that are zero values (\`/openapi/v3\`) | an omitted field has them anyway |
| lists the values of enumerations | a running Kubernetes does so too; only its published document leaves them out |
| gives \`DeleteOptions\` and \`WatchEvent\` one group and version | they are the same in all |
| has its own descriptions of operations and parameters | some parameters have no effect here, and their descriptions say so |`;

type Described = Readonly<Record<string, { readonly type: string; readonly description: string }>>;

/** Lists the fields of each type's spec, as its CRD describes them. */
function bundleSection(definitions: readonly CustomResourceDefinition[], manual: string): string {
  const tables = definitions.map(({ spec: { names, versions } }) => {
    const schema = versions[0]!.schema!.openAPIV3Schema as {
      description: string;
      properties: { spec?: { properties: Described } };
    };
    if (!schema.properties.spec) return `### ${names.kind}\n\n${schema.description}`;
    const rows = Object.entries(schema.properties.spec.properties).map(
      ([name, { type, description }]) => `| \`${name}\` | ${type} | ${description} |`,
    );
    return [
      `### ${names.kind}`,
      '',
      schema.description,
      '',
      '| Field of `spec` | Type | Description |',
      '| --- | --- | --- |',
      ...rows,
    ].join('\n');
  });
  const intro = `These custom resources are [bundled](clients.md#bundled-crds). See ${manual}.`;
  return [`## ${definitions[0]!.spec.group}/v1`, intro, ...tables].join('\n\n');
}

export function apiPage(stable: readonly ApiRow[], served: readonly ApiRow[]): string {
  const rows = compared(stable, served);
  const wanting = shortcomings(stable, served).length;
  const versions = [...new Set(rows.map(({ groupVersion }) => groupVersion))];
  const sections = versions.map((version) => {
    const own = rows.filter(({ groupVersion }) => groupVersion === version);
    const lines = own.map(({ resource, cells, note }) => `| ${[resource, ...cells, note].join(' | ')} |`);
    const head = [`| ${['Resource', ...verbs, ''].join(' | ')} |`, `|${' --- |'.repeat(verbs.length + 2)}`];
    return [`## ${version}`, '', ...head, ...lines].join('\n');
  });
  return `# API resources

This page lists every stable resource of Kubernetes v1.37 and the resources of metrics-server, with the verbs that Troupe
serves. ${rows.length - wanting} of ${rows.length} rows match Kubernetes. An empty cell is a verb that Kubernetes does not have either.
\`npm run docs:api\` generates this page from a running API server.

${sections.join('\n\n')}

${bundleSection(helmDefinitions, '[HelmChart objects](../guides/helm.md#helmchart-objects)')}

${bundleSection(backupDefinitions, '[Back up a cluster](../operations/backup.md)')}

${openApiSection}
`;
}
