/** An API of one Lease and one list, in virtual time. Its watches report nothing. */
import { silentLogger } from '../../../runtime/process/logger.js';
import type { ApiCall } from '../../../client/transport/api-transport.js';
import { StatusError } from '../../../schemas/errors.js';
import type { KubeObject } from '../../../schemas/meta/object.js';
import type { Extension } from '../../../sdk/definitions/extension.js';
import { startExtension } from '../../../sdk/runner/start-extension.js';
import { ManualClock } from '../../harness/stage/manual-clock.js';

export class FakeCluster {
  readonly clock = new ManualClock();
  readonly writes: { readonly by: string; readonly body: KubeObject }[] = [];
  readonly cutOff = new Set<string>();
  metadataOf: (name: string) => object = () => ({});
  writtenVersion = '1';
  #lease: {
    metadata: { name: string; namespace: string; resourceVersion: string };
    spec?: { holderIdentity: string };
  } = { metadata: { name: 'a', namespace: 'troupe-extensions', resourceVersion: '1' } };

  constructor(public names = ['node-1']) {}

  get holder(): string | undefined {
    return this.#lease.spec?.holderIdentity;
  }

  start(extension: Extension, identity = 'first') {
    const { clock } = this;
    const json = async <T>(method: string, path: string, call?: ApiCall) =>
      this.#respond(identity, method, path, call?.body as KubeObject) as T;
    const turn = { afterThisTurn: (fn: () => void) => void clock.after(0, fn) };
    const api = { json, watch: () => new Promise<void>(() => {}) };
    return startExtension(extension, { api, clock, turn, logger: silentLogger, identity, external: undefined });
  }

  #respond(by: string, method: string, path: string, body: KubeObject): unknown {
    if (this.cutOff.has(by) && path.includes('/leases/')) return new Promise(() => {});
    if (path.includes('/leases/')) {
      const { resourceVersion } = this.#lease.metadata;
      if (method === 'GET') return this.#lease;
      if (body.metadata.resourceVersion !== resourceVersion) throw new StatusError(409, 'Conflict', '');
      return (this.#lease = {
        ...body,
        metadata: { ...this.#lease.metadata, resourceVersion: String(Number(resourceVersion) + 1) },
      });
    }
    const items = this.names.map((name) => ({
      metadata: { name, uid: name, resourceVersion: '1', ...this.metadataOf(name) },
    }));
    if (method === 'GET') return { metadata: { resourceVersion: '1' }, items };
    this.writes.push({ by, body });
    return { apiVersion: 'v1', kind: 'Node', metadata: { resourceVersion: this.writtenVersion } };
  }
}
