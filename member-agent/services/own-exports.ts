/** This member's exports, each computed once per change of its objects. */
import { type ExportedService, serviceLimits } from '../../schemas/multicluster/multicluster-service.js';
import type { EndpointSlice } from '../../schemas/kinds/networking/endpoint-slice.js';
import { keyOf, type ObjectKey } from '../../schemas/meta/object.js';
import { type ClusterView, isImported } from './cluster-view.js';
import { type OwnExport, ownExportOf } from './exported-service.js';

const precedenceOf = ({ createdAt, namespace, name }: ExportedService) => `${createdAt} ${namespace} ${name}`;

/** Valid only once the view is loaded. */
export class OwnExports {
  readonly #computed = new Map<ObjectKey, OwnExport>();
  #published: ReadonlyMap<ObjectKey, ExportedService> | undefined;

  constructor(private readonly view: ClusterView) {}

  /** Returns whether the Service is or was exported. */
  invalidate(key: ObjectKey): boolean {
    const isExport = this.#computed.delete(key) || this.view.exports.items.has(key);
    if (isExport) this.#published = undefined;
    return isExport;
  }

  get(key: ObjectKey): OwnExport | undefined {
    const { exports, services } = this.view;
    const object = exports.items.get(key);
    if (!object || object.metadata.deletionTimestamp) return undefined;
    if (!this.#computed.has(key))
      this.#computed.set(key, ownExportOf(object, services.items.get(key), this.slicesOf(key)));
    return this.#computed.get(key);
  }

  /** The slices of the local Service, without those of its import. */
  slicesOf(key: ObjectKey): EndpointSlice[] {
    return this.view.slices.in(key).filter((slice) => !isImported(slice) && slice.addressType !== 'FQDN');
  }

  /** The valid exports, as far as they fit into the member's record. The oldest come first. */
  get published(): ReadonlyMap<ObjectKey, ExportedService> {
    if (this.#published) return this.#published;
    const valid = [...this.view.exports.items.keys()].flatMap((key) => this.get(key)?.service ?? []);
    const published = new Map<ObjectKey, ExportedService>();
    let chars = 1;
    for (const service of valid.sort((a, b) => (precedenceOf(a) < precedenceOf(b) ? -1 : 1))) {
      const next = chars + JSON.stringify(service).length + 1;
      if (published.size === serviceLimits.exportsMax || next > serviceLimits.exportCharsMax) continue;
      published.set(keyOf(service.namespace, service.name), service);
      chars = next;
    }
    return (this.#published = published);
  }
}
