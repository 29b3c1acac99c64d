/** Checks the kinds that an extension names. With a wrong plural, a rule would silently match nothing. */
import type { IAPIResourceList } from '../../../schemas/api/meta-v1.js';
import type { Extension } from '../../../sdk/definitions/extension.js';
import type { Kind } from '../../../sdk/definitions/kind.js';
import { isResource, isSameKind, readSourcesOf } from '../../../sdk/manifests/names.js';
import { apiPath, unlessNotFound } from '../../../sdk/runner/object-api.js';
import type { ExtensionCluster } from './extension-cluster.js';

/** Without an operator's own resource, which is not installed yet. */
function existingKindsOf(extension: Extension): Kind[] {
  const reads = readSourcesOf(extension).map(({ kind }) => kind);
  if (extension.type === 'scoring') return reads;
  if (extension.type === 'admission') return [extension.kind, ...reads];
  const { kind: own, owns = [], writes = [] } = extension;
  return [own, ...owns, ...writes, ...reads].filter((kind) => !(isResource(own) && isSameKind(kind, own)));
}

export async function checkKinds({ requests }: ExtensionCluster, extension: Extension): Promise<void> {
  for (const { apiVersion, kind, plural, namespaced } of new Set(existingKindsOf(extension))) {
    const list = await requests.json<IAPIResourceList>('GET', apiPath(apiVersion)).catch(unlessNotFound);
    const served = list?.resources.find((one) => one.kind === kind && !one.name.includes('/'));
    if (!served) throw new Error(`this cluster has no ${kind} in ${apiVersion}: install its CRD first`);
    if (served.name !== plural || served.namespaced !== namespaced)
      throw new Error(
        `${kind} is declared incorrectly: pass { plural: '${served.name}', namespaced: ${served.namespaced} } to kind(…)`,
      );
  }
}
