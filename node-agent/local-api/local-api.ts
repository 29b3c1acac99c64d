/**
 * The API for the pods of a node in a site. It forwards their requests, and answers reads from a cache while the
 * control plane is unreachable. Its certificate is from a CA that only this node's pods trust.
 */
import type { Socket } from 'node:net';
import type { Clock } from '../../runtime/process/clock.js';
import { SharedSlots } from '../../runtime/process/shared-slots.js';
import { ROOT_CA_CONFIG_MAP } from '../../schemas/kinds/core/bootstrap-objects.js';
import type { Pod } from '../../schemas/meta/object.js';
import type { OfflineCache } from '../offline/cache-directory.js';
import type { VolumeSources } from '../volumes/pod-volumes.js';
import { EnrolledPods } from './enrolled-pods.js';
import type { GatewayLink } from './gateway-session.js';
import { PodEndpoint } from './pod-endpoint.js';
import { ResponseCache } from './response-cache.js';

const ANNOTATION = 'troupe.dev/offline-api';
const IDENTITY_KEY = 'identity';
/** Stands for the UID of all pods with `hostNetwork`. */
const HOST = 'host';
/** Half of the node's limit. */
const NAMESPACE_CONNECTIONS_MAX = 1_024;

export interface NodeIdentity {
  readonly caPem: string;
  readonly certificatePem: string;
  readonly keyPem: string;
}

export interface LocalApiDependencies {
  readonly clock: Clock;
  readonly files: OfflineCache;
  readonly link: GatewayLink;
  /** The cluster IP of the `kubernetes` Service. */
  readonly apiHost: string;
  readonly createIdentity: () => NodeIdentity;
  /** The pods that have not terminated, with the addresses of their sandboxes. */
  readonly pods: () => readonly { readonly pod: Pod; readonly addresses: readonly string[] }[];
  readonly isNodeAddress: (address: string) => boolean;
  /** Whether the pod's network policies let it reach the API. */
  readonly isAllowed: (uid: string) => boolean;
  readonly recordWarning: (pod: Pod, reason: string, message: string) => void;
}

const isOptedOut = ({ metadata }: Pod): boolean => (metadata.annotations?.[ANNOTATION] ?? 'true') !== 'true';

const mountsApiAccess = ({ spec }: Pod): boolean =>
  (spec.volumes ?? []).some(
    ({ projected }) =>
      projected?.sources?.some(({ serviceAccountToken }) => serviceAccountToken && !serviceAccountToken.audience) &&
      projected.sources.some(({ configMap }) => configMap?.name === ROOT_CA_CONFIG_MAP),
  );

export class LocalApi {
  readonly #identity: NodeIdentity;
  readonly #enrolled: EnrolledPods;
  readonly #cache: ResponseCache;
  readonly #connections = new SharedSlots(NAMESPACE_CONNECTIONS_MAX);
  /** By pod UID, or HOST. */
  readonly #endpoints = new Map<string, PodEndpoint>();

  constructor(private readonly deps: LocalApiDependencies) {
    const { files, clock } = deps;
    const enrolled = (this.#enrolled = new EnrolledPods(files));
    const saved = files.saved.get(IDENTITY_KEY) as NodeIdentity | undefined;
    if (!saved) enrolled.retainOnly(new Set()); // Running pods do not trust a new CA.
    const identity = (this.#identity = saved ?? deps.createIdentity());
    files.write(IDENTITY_KEY, () => identity);
    this.#cache = new ResponseCache({ clock, files, isInUse: (account) => enrolled.usesAccount(account) });
    files.saved.clear();
  }

  /**
   * Adds the node's CA to the pod's `ca.crt`, and records its tokens. Clients read that file once, so a pod is enrolled
   * only while it `isStarting`, when none of its containers runs.
   */
  wrapSources(pod: Pod, sources: VolumeSources, isStarting: boolean): VolumeSources {
    const { uid } = pod.metadata;
    const enrolled = this.#enrolled;
    if (isStarting && mountsApiAccess(pod) && !isOptedOut(pod)) enrolled.enrol(pod);
    if (!enrolled.get(uid)) return sources;
    return {
      ...sources,
      token: async (audience, expirationSeconds) => {
        const issued = await sources.token(audience, expirationSeconds);
        if (audience === '') enrolled.addToken(uid, issued.token); // The API rejects tokens for other audiences.
        return issued;
      },
      configMap: async (namespace, name) => {
        const configMap = await sources.configMap(namespace, name);
        const clusterCa = configMap?.data?.['ca.crt'];
        if (name !== ROOT_CA_CONFIG_MAP || !configMap || !clusterCa) return configMap;
        if (enrolled.get(uid)?.clusterCa !== clusterCa) enrolled.update(uid, { clusterCa });
        const bundle = `${clusterCa.trimEnd()}\n${this.#identity.caPem}`;
        return { ...configMap, data: { ...configMap.data, 'ca.crt': bundle } };
      },
    };
  }

  /** Takes a connection to the `kubernetes` Service. Reverse path filtering keeps pods from forging their address. */
  accept(socket: Socket): void {
    const { pods, isNodeAddress, isAllowed, link } = this.deps;
    const address = socket.remoteAddress ?? '';
    const owner = pods().find(({ pod, addresses }) => !pod.spec.hostNetwork && addresses.includes(address));
    const id = owner ? owner.pod.metadata.uid : HOST;
    if (owner ? !isAllowed(id) : !isNodeAddress(address)) return void socket.resetAndDestroy();
    const free = this.#connections.tryTake(owner?.pod.metadata.namespace);
    if (!free) return void socket.resetAndDestroy();
    socket.once('close', free);
    const clients = this.#podsOf(id);
    const canServe = (pod: Pod) => {
      const enrolled = this.#enrolled.get(pod.metadata.uid);
      return enrolled?.clusterCa && !isOptedOut(pod) && !(enrolled.needsPassthrough && link.isConnected());
    };
    const endpoint = this.#endpoints.get(id) ?? this.#openEndpoint(id);
    if (clients.length > 0 && clients.every(canServe)) endpoint.serve(socket);
    else endpoint.passThrough(socket);
  }

  /** Forgets all other pods, and the responses of service accounts that only they used. */
  retainOnly(pods: Iterable<Pod>): void {
    const uids = new Set(Array.from(pods, ({ metadata }) => metadata.uid));
    this.#enrolled.retainOnly(uids);
    const isInUse = (account: string) => this.#enrolled.usesAccount(account);
    this.#cache.removeWhere(({ account }) => !isInUse(account));
    this.deps.files.removeDamaged();
    this.#closeEndpoints((id) => id !== HOST && !uids.has(id));
  }

  /** Closes the connections that network policies no longer allow. */
  enforcePolicies(): void {
    this.#closeEndpoints((id) => id !== HOST && !this.deps.isAllowed(id));
  }

  /** Writes everything to disk now. Never rejects. */
  flush(): Promise<void> {
    this.#cache.save();
    return this.deps.files.flush();
  }

  /** Call `flush` afterwards to keep the latest responses. */
  close(): void {
    this.#closeEndpoints(() => true);
    this.#cache.stop();
  }

  #podsOf(id: string): readonly Pod[] {
    const pods = this.deps.pods().map(({ pod }) => pod);
    return pods.filter(({ metadata, spec }) => (id === HOST ? spec.hostNetwork : metadata.uid === id));
  }

  #openEndpoint(id: string): PodEndpoint {
    const uids = () => this.#podsOf(id).map(({ metadata }) => metadata.uid);
    const endpoint = new PodEndpoint({
      ...this.deps,
      identity: this.#identity,
      enrolled: this.#enrolled,
      cache: this.#cache,
      uids,
      clusterCa: () => [...new Set(uids().map((uid) => this.#enrolled.get(uid)?.clusterCa))].join('\n'),
      onIncompatible: (reason) => this.#passThroughFromNowOn(id, reason),
    });
    this.#endpoints.set(id, endpoint);
    return endpoint;
  }

  #passThroughFromNowOn(id: string, reason: string): void {
    for (const pod of this.#podsOf(id)) {
      if (this.#enrolled.get(pod.metadata.uid)?.needsPassthrough !== false) continue;
      this.#enrolled.update(pod.metadata.uid, { needsPassthrough: true });
      const effect =
        "One connection failed. New ones bypass the node's cache, so their responses are not available offline";
      const fix = `If the pod needs such a client, annotate it with ${ANNOTATION}=false; otherwise recreate it`;
      this.deps.recordWarning(pod, 'OfflineAPIBypassed', `An API client in the pod ${reason}. ${effect}. ${fix}.`);
    }
  }

  #closeEndpoints(matches: (id: string) => boolean): void {
    for (const [id, endpoint] of this.#endpoints) {
      if (!matches(id)) continue;
      this.#endpoints.delete(id);
      endpoint.close();
    }
  }
}
