/**
 * The kubelet's DRAPlugin service (k8s.io/kubelet/pkg/apis/dra). Its two versions have the same messages, as have
 * those of the optional DRAResourceHealth service.
 */
import { list, message, text, whole } from '../../runtime/grpc/protobuf.js';

/** In order of preference. A plugin names them as `<version>.DRAPlugin`. */
export const DRA_VERSIONS = ['v1', 'v1beta1'] as const;
export type DraVersion = (typeof DRA_VERSIONS)[number];

const request = { claims: [1, list(message({ namespace: [1, text], uid: [2, text], name: [3, text] }))] } as const;

const device = {
  requests: [1, list(text)],
  pool: [2, text],
  device: [3, text],
  cdi: [4, list(text)],
  shareID: [5, text],
} as const;

const prepared = { devices: [1, list(message(device))], error: [2, text] } as const;

const serviceOf = (version: DraVersion): string => `/k8s.io.kubelet.pkg.apis.dra.${version}.DRAPlugin`;

/** A reply is a map by claim UID, which has the encoding of a list of entries. */
export const prepareResources = (version: DraVersion) =>
  ({
    path: `${serviceOf(version)}/NodePrepareResources`,
    request,
    reply: { claims: [1, list(message({ uid: [1, text], result: [2, message(prepared)] }))] },
  }) as const;

export const unprepareResources = (version: DraVersion) =>
  ({
    path: `${serviceOf(version)}/NodeUnprepareResources`,
    request,
    reply: { claims: [1, list(message({ uid: [1, text], result: [2, message({ error: [1, text] })] }))] },
  }) as const;

/** In order of preference. */
export const HEALTH_SERVICES = ['v1.DRAResourceHealth', 'v1alpha1.DRAResourceHealth'];

const deviceHealth = {
  id: [1, message({ pool: [1, text], device: [2, text] })],
  health: [2, whole],
  timeoutSeconds: [4, whole],
  message: [5, text],
} as const;

export const watchHealth = (service: string) =>
  ({
    path: `/${service}/NodeWatchResources`,
    request: {},
    reply: { devices: [1, list(message(deviceHealth))] },
  }) as const;
