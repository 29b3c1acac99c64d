/** Lists the objects of a revision of a Helm release: those of its manifest, and the hooks that deploy it. */
import { parseYaml } from '../encoding/yaml/parse-yaml.js';
import { YamlSyntaxError } from '../encoding/yaml/yaml-error.js';
import type { KubeObject } from '../meta/object.js';
import { isJsonObject } from '../patch/json-value.js';
import { decodeRecord, DOCUMENTS_MAX } from './release-record.js';

/** The results of `referenceOf`, by namespace. Objects that name none are in the release's, which is always present. */
export type ReleaseObjects = ReadonlyMap<string, ReadonlySet<string>>;

/** A record then takes about as long to parse as a request's body. */
const PARSED_LENGTH_MAX = 4 * 1024 * 1024;
/** A small Secret can unpack to much more. The list, of about 10,000 objects, then takes no more memory than a large one. */
const LISTED_BYTES_MAX = 1024 * 1024;
/** What an entry costs besides its text. */
const ENTRY_BYTES = 64;
/** Each reconcile of a HelmChart reads them all. */
const NAMESPACES_MAX = 1_000;
/** The top-level fields that make up most of a manifest, each up to the next one. */
const BULK = /^(?:spec|data|binaryData|stringData):[^]*?(?=^[^\s#]|(?![^]))/gm;

export const isDeployHook = (event: unknown): boolean =>
  typeof event === 'string' && /^(pre|post)-(install|upgrade|rollback)$/.test(event);

export const referenceOf = (group: string, kind: string, name: string): string => `${group}/${kind}/${name}`;

/** Throws if the record or one of its documents is invalid or too large. */
export function listReleaseObjects(secret: KubeObject): ReleaseObjects {
  const { manifest = '', hooks } = decodeRecord(secret);
  const documents = [...manifest.split(/^---/m, DOCUMENTS_MAX + 1), ...hookDocumentsOf(hooks)];
  if (documents.length > DOCUMENTS_MAX) throw new RangeError(`it has more than ${DOCUMENTS_MAX} documents`);
  const home = secret.metadata.namespace!;
  const objects = new Map<string, Set<string>>([[home, new Set()]]);
  let listedBytes = 0;
  for (const { apiVersion, kind, metadata } of parseHeads(documents).flatMap(itemsOf).filter(isJsonObject)) {
    if (typeof apiVersion !== 'string' || typeof kind !== 'string' || !isJsonObject(metadata)) continue;
    const { namespace: named, name } = metadata;
    if (typeof name !== 'string') continue;
    const namespace = typeof named === 'string' && named !== '' ? named : home;
    const reference = referenceOf(apiVersion.split('/').at(-2) ?? '', kind, name);
    listedBytes += ENTRY_BYTES + reference.length + (objects.has(namespace) ? 0 : namespace.length);
    if (listedBytes > LISTED_BYTES_MAX) throw new RangeError('it has too many objects');
    objects.set(namespace, (objects.get(namespace) ?? new Set<string>()).add(reference));
  }
  if (objects.size > NAMESPACES_MAX) throw new RangeError(`it has more than ${NAMESPACES_MAX} namespaces`);
  return objects;
}

function hookDocumentsOf(hooks: unknown): string[] {
  return (Array.isArray(hooks) ? hooks : [])
    .filter(isJsonObject)
    .flatMap(({ events, manifest }) =>
      Array.isArray(events) && events.some(isDeployHook) && typeof manifest === 'string' ? [manifest] : [],
    );
}

/** Parses the documents without their bulk, unless the rest needs it, as for an anchor. */
function parseHeads(documents: readonly string[]): unknown[] {
  let lengthLeft = PARSED_LENGTH_MAX;
  function parse(text: string): unknown {
    if ((lengthLeft -= text.length) < 0) throw new RangeError("its objects' metadata is too large");
    return parseYaml(Buffer.from(text)).value;
  }
  return documents.map((document) => {
    try {
      return parse(document.replace(BULK, ''));
    } catch (error) {
      if (!(error instanceof YamlSyntaxError)) throw error;
      return parse(document);
    }
  });
}

/** Helm treats any document with `items` as a list. */
const itemsOf = (document: unknown): unknown[] =>
  isJsonObject(document) && Array.isArray(document['items']) ? document['items'] : [document];
