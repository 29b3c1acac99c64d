/**
 * Builds the OpenAPI documents of custom resources. A v3 document covers one group version and is rebuilt only when its
 * kinds change. The v2 document is the prebuilt one with the custom kinds spliced in, rebuilt on the first request
 * after a change.
 */
import { createHash } from 'node:crypto';
import { promisify } from 'node:util';
import { gunzip, gunzipSync, gzip, gzipSync } from 'node:zlib';
import type { GroupVersion, KindCatalog } from '../../runtime/kinds/kind-catalog.js';
import type { KindDefinition } from '../../schemas/kinds/kind.js';
import { customPaths } from '../../schemas/custom/custom-paths.js';
import { customSchemas } from '../../schemas/openapi/custom-schemas.js';
import { type OpenApiDocument, openApiDocument } from '../../schemas/openapi/documents.js';
import { documentProtobuf } from '../../schemas/openapi/document-protobuf.js';
import type { Dialect, Json } from '../../schemas/openapi/paths/document-schemas.js';
import { tryItem } from '../../runtime/process/skipped-items.js';
import { type DocumentPart, withMentioned } from './document-part.js';

const pack = promisify(gzip);
const unpack = promisify(gunzip);
/** Clients cache these documents, so latency matters more than size. */
const fast = { level: 1 };
const info = { title: 'Kubernetes CRD Swagger', version: 'v0.1.0' };

interface CachedDocument {
  readonly kinds: readonly KindDefinition[];
  readonly document: OpenApiDocument;
}

/** The v2 document and the inputs that it was built from. */
interface Whole {
  readonly kinds: readonly KindDefinition[];
  readonly others: readonly DocumentPart[];
  readonly document: Promise<OpenApiDocument>;
}

export class CustomDocuments {
  /** By path. */
  readonly #documents = new Map<string, CachedDocument>();
  /** Each kind is encoded once. Helm requests the whole document for every release. */
  readonly #protobufs = new WeakMap<KindDefinition, OpenApiDocument>();
  #whole: Whole | undefined;
  #shared: Json | undefined;

  constructor(private readonly catalog: KindCatalog) {}

  /** Paths of all v3 documents. */
  paths(): string[] {
    return this.#groupVersions().map(pathOf);
  }

  /** Returns a placeholder for types that are offered but not installed yet. Requesting it causes a redirect. */
  hash(path: string): string {
    const found = this.#groupVersions().find((entry) => pathOf(entry) === path);
    const isDefined = found?.kinds.every(({ type }) => this.catalog.customType(type));
    return isDefined ? this.document(path)!.hash : 'newest';
  }

  /** `path` is the part after `/openapi/v3/`. Returns undefined if it has no custom resources. */
  document(path: string): OpenApiDocument | undefined {
    const found = this.#groupVersions().find((entry) => pathOf(entry) === path);
    if (!found) {
      this.#documents.delete(path);
      return undefined;
    }
    const made = this.#documents.get(path);
    if (made && isSame(made.kinds, found.kinds)) return made.document;
    const document = this.#build(found);
    const served = new Set(this.paths());
    for (const known of this.#documents.keys()) if (!served.has(known)) this.#documents.delete(known);
    this.#documents.set(path, { kinds: found.kinds, document });
    return document;
  }

  /** Merges built-in, custom and aggregated kinds. Returns undefined if the prebuilt document is already complete. */
  v2(others: readonly DocumentPart[], offered: readonly KindDefinition[] = []): Promise<OpenApiDocument> | undefined {
    const custom = this.#customKinds(offered);
    if (custom.length === 0 && others.length === 0) return undefined;
    if (!this.#whole || !isSame(this.#whole.kinds, custom) || !isSame(this.#whole.others, others))
      this.#whole = { kinds: custom, others, document: mergeDocuments([contentsOf(custom, 2), ...others]) };
    return this.#whole.document;
  }

  /**
   * Like `v2`, in protobuf. Appending is enough, because both protobuf messages and gzip members can be concatenated.
   */
  v2Protobuf(others: readonly DocumentPart[], offered: readonly KindDefinition[] = []): OpenApiDocument | undefined {
    const base = openApiDocument('v2.protobuf');
    const custom = this.#customKinds(offered);
    if (!base || (custom.length === 0 && others.length === 0)) return base;
    const parts = [
      base,
      ...custom.flatMap((kind) => tryItem('openapi', kind.type, () => this.#protobufOf(kind)) ?? []),
      ...others.map(toProtobuf),
    ];
    return {
      gzipped: Buffer.concat(parts.map(({ gzipped }) => gzipped)),
      hash: hashOf(...parts.map(({ hash }) => hash)),
      size: parts.reduce((sum, { size }) => sum + size, 0),
    };
  }

  #customKinds(offered: readonly KindDefinition[]): readonly KindDefinition[] {
    const served = this.catalog.kinds.filter((kind) => kind.custom);
    return [...served, ...offered.filter(({ type }) => !served.some((kind) => kind.type === type))];
  }

  #protobufOf(kind: KindDefinition): OpenApiDocument {
    const part = this.#protobufs.get(kind) ?? toProtobuf(contentsOf([kind], 2));
    this.#protobufs.set(kind, part);
    return part;
  }

  #groupVersions(): readonly GroupVersion[] {
    return this.catalog.groupVersions.filter(({ kinds }) => kinds.every(({ custom }) => custom));
  }

  #build({ kinds }: GroupVersion): OpenApiDocument {
    const { paths, definitions } = contentsOf(kinds, 3);
    const schemas = { ...this.#sharedSchemas(), ...definitions };
    return toDocument(Buffer.from(JSON.stringify({ openapi: '3.0.0', info, paths, components: { schemas } })));
  }

  /** The built-in schemas that custom documents refer to, taken from the `apps/v1` document, which has them all. */
  #sharedSchemas(): Json {
    if (!this.#shared) {
      const known = JSON.parse(gunzipSync(openApiDocument('apis/apps/v1')!.gzipped).toString());
      this.#shared = withMentioned(known.components.schemas as Json, [
        ...['DeleteOptions', 'ListMeta', 'ObjectMeta', 'Patch', 'Status', 'WatchEvent', 'APIResourceList'].map(
          (name) => `io.k8s.apimachinery.pkg.apis.meta.v1.${name}`,
        ),
        'io.k8s.api.autoscaling.v1.Scale',
      ]);
    }
    return this.#shared;
  }
}

const pathOf = ({ group, version }: GroupVersion): string => `apis/${group}/${version}`;

const isSame = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.length === b.length && a.every((item, i) => item === b[i]);

function contentsOf(kinds: readonly KindDefinition[], dialect: Dialect): DocumentPart {
  const parts = kinds.map((kind) =>
    tryItem('openapi', kind.type, () => ({
      paths: customPaths(kind, dialect),
      definitions: customSchemas(kind, dialect),
    })),
  );
  return {
    paths: Object.assign({}, ...parts.map((part) => part?.paths)) as Json,
    definitions: Object.assign({}, ...parts.map((part) => part?.definitions)) as Json,
  };
}

function toDocument(content: Buffer): OpenApiDocument {
  return { gzipped: gzipSync(content, fast), hash: hashOf(content), size: content.length };
}

const toProtobuf = (part: DocumentPart): OpenApiDocument => toDocument(documentProtobuf(part));

function hashOf(...parts: (string | Buffer)[]): string {
  const hash = createHash('sha512');
  for (const part of parts) hash.update(part);
  return hash.digest('hex').toUpperCase();
}

const definitionsStart = Buffer.from('},"definitions":{');

/**
 * Splices text instead of parsing the prebuilt document, which is megabytes long. Relies on `definitions` following
 * `paths`.
 */
async function mergeDocuments(parts: readonly DocumentPart[]): Promise<OpenApiDocument> {
  const base = openApiDocument('v2')!;
  const all = (['paths', 'definitions'] as const).map((name) => Object.assign({}, ...parts.map((part) => part[name])));
  const more = all.map((members) =>
    Buffer.from(Object.keys(members).length > 0 ? `,${JSON.stringify(members).slice(1, -1)}` : ''),
  );
  const text = await unpack(base.gzipped);
  const at = text.indexOf(definitionsStart);
  const end = text.lastIndexOf('}}');
  const content = Buffer.concat([text.subarray(0, at), more[0]!, text.subarray(at, end), more[1]!, text.subarray(end)]);
  return { gzipped: await pack(content, fast), hash: hashOf(base.hash, ...more), size: content.length };
}
