/** Serves the trust anchors of a node's pods, and makes their PodCertificateRequests. Loaded on first use. */
import { createHash } from 'node:crypto';
import type { ActorContext } from '../../runtime/actor/actor.js';
import type { CacheEntry, ResourceCache, ResourceCaches } from '../../runtime/views/resource-cache.js';
import type { IClusterTrustBundleProjection, IVolumeProjection } from '../../schemas/api/core-v1.js';
import { BadRequestError, ForbiddenError, NotFoundError } from '../../schemas/errors.js';
import { pemBlocks } from '../../schemas/kinds/access/certificate-request.js';
import { clusterTrustBundle } from '../../schemas/kinds/access/cluster-trust-bundle.js';
import {
  type PodCertificateRequest,
  podCertificateRequest,
} from '../../schemas/kinds/access/pod-certificate-request.js';
import { decisionOf } from '../../schemas/kinds/access/pod-certificate-status.js';
import type { CertificateState, ProjectionSource, TrustAnchors } from '../../schemas/messages/pod-certificates.js';
import { compileSelector } from '../../schemas/meta/label-selector.js';
import { keyOf, type Pod } from '../../schemas/meta/object.js';
import { parseTime } from '../../schemas/meta/time.js';
import { aboutObject } from './agent-bounds.js';

/** As much as one bundle may have, because the reply is one message. */
const ANCHORS_BYTES_MAX = 1024 * 1024;
const REQUESTS = podCertificateRequest.type;

function projectionOf<Kind extends keyof IVolumeProjection>(
  pod: Pod,
  { volume, source }: ProjectionSource,
  kind: Kind,
) {
  const found = pod.spec.volumes?.find(({ name }) => name === volume)?.projected?.sources?.[source]?.[kind];
  if (found) return found;
  throw new ForbiddenError(
    aboutObject('pods', pod.metadata.name),
    `source ${source} of volume ${volume} is no ${kind}`,
  );
}

const digestOf = (parts: readonly unknown[]): string =>
  createHash('sha256').update(JSON.stringify(parts)).digest('hex');

/** Validation has parsed the certificate. Doing so again for each projection of a large bundle would stall the host. */
const pemOf = (der: Buffer): string =>
  `-----BEGIN CERTIFICATE-----\n${der.toString('base64').replace(/.{1,64}/g, '$&\n')}-----END CERTIFICATE-----\n`;

/** Returns each distinct certificate once, without the text that may surround PEM blocks. */
const certificatesIn = (pem: string): string => [...new Set(pemBlocks(pem).map(({ der }) => pemOf(der)))].join('');

function selectBundles(cache: ResourceCache, projection: IClusterTrustBundleProjection): readonly CacheEntry[] {
  const { name, signerName, labelSelector } = projection;
  if (name !== undefined) return [cache.get(name) ?? []].flat();
  const matches = compileSelector(labelSelector);
  return cache.list().filter(({ fields, labels }) => fields?.['spec.signerName'] === signerName && matches(labels));
}

export async function readTrustAnchors(
  caches: ResourceCaches,
  pod: Pod,
  message: ProjectionSource & { readonly knownVersion?: string | undefined },
): Promise<TrustAnchors | 'unchanged'> {
  const projection = projectionOf(pod, message, 'clusterTrustBundle');
  const cache = await caches.of(clusterTrustBundle.type);
  if (message.knownVersion === undefined) await cache.fresh(); // A bundle may have been created just before the pod.
  const bundles = selectBundles(cache, projection);
  const version = digestOf(bundles.map(({ name, resourceVersion }) => [name, resourceVersion]));
  if (version === message.knownVersion) return 'unchanged';
  if (bundles.length === 0) return { version };
  const texts = [...new Set(bundles.map(({ object }) => object['spec'].trustBundle as string))];
  const bytes = texts.reduce((sum, text) => sum + text.length, 0);
  if (bytes <= ANCHORS_BYTES_MAX) return { pem: certificatesIn(texts.join('\n')), version };
  throw new BadRequestError(`the ${bundles.length} matching ClusterTrustBundles exceed 1 MiB; select fewer of them`);
}

function stateOf({ metadata: { name: request }, status = {} }: PodCertificateRequest): CertificateState {
  const { type, reason = '', message = '' } = decisionOf(status) ?? {};
  if (type === 'Denied' || type === 'Failed') return { request, state: type, reason, message };
  if (type !== 'Issued') return { request, state: 'Pending' };
  const [refreshAtMs, expiresAtMs] = [parseTime(status.beginRefreshAt!), parseTime(status.notAfter!)];
  return { request, state: 'Issued', chain: certificatesIn(status.certificateChain!), refreshAtMs, expiresAtMs };
}

/**
 * Returns the state of the request for `stub`, and creates it if needed. A projection has one request at a time, so a
 * new stub replaces the earlier request.
 */
export async function requestCertificate(
  { client, name: nodeName }: ActorContext,
  pod: Pod,
  message: ProjectionSource & { readonly stub: string },
): Promise<CertificateState> {
  const { signerName, maxExpirationSeconds, userAnnotations } = projectionOf(pod, message, 'podCertificate');
  const { namespace, name: podName, uid: podUID } = pod.metadata;
  const name = `req-${digestOf([podUID, message.volume, message.source]).slice(0, 20)}`;
  const key = keyOf(namespace, name);
  const existing = (await client.read(REQUESTS, key))?.object as PodCertificateRequest | undefined;
  if (existing?.spec.stubPKCS10Request === message.stub && existing.spec.podUID === podUID) return stateOf(existing);
  if (existing) await client.delete(REQUESTS, key, { preconditions: { uid: existing.metadata.uid } });
  const uidOf = async (type: string, objectKey: string) => {
    const found = await client.read(type, objectKey);
    if (!found) throw new NotFoundError(aboutObject(type, objectKey));
    return found.object.metadata.uid;
  };
  const serviceAccountName = pod.spec.serviceAccountName || 'default';
  await client.create(REQUESTS, {
    apiVersion: 'certificates.k8s.io/v1',
    kind: podCertificateRequest.kind,
    metadata: { namespace, name, ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: podName, uid: podUID }] },
    spec: {
      signerName,
      podName,
      podUID,
      serviceAccountName,
      serviceAccountUID: await uidOf('serviceaccounts', keyOf(namespace, serviceAccountName)),
      nodeName,
      nodeUID: await uidOf('nodes', nodeName),
      stubPKCS10Request: message.stub,
      ...(maxExpirationSeconds === undefined ? {} : { maxExpirationSeconds }),
      ...(userAnnotations ? { unverifiedUserAnnotations: userAnnotations } : {}),
    },
  });
  return { request: name, state: 'Pending' };
}
