/** Reads from an APIService which extension API server serves a group and version. Pure. */
import type { IAPIServiceSpec, IAPIServiceStatus } from '../../schemas/api/apiregistration-v1.js';
import { conditionOf } from '../../schemas/meta/conditions.js';
import { apiVersionOf } from '../../schemas/meta/group-version.js';
import type { KubeObject } from '../../schemas/meta/object.js';
import type { ServiceReference } from '../services/endpoints.js';

export const API_SERVICES = 'apiservices.apiregistration.k8s.io';

export type ApiService = KubeObject & { readonly spec?: IAPIServiceSpec; readonly status?: IAPIServiceStatus };

export interface RemoteApi {
  readonly group: string;
  readonly version: string;
  /** For example `metrics.k8s.io/v1beta1`. */
  readonly apiVersion: string;
  readonly service: ServiceReference;
  /** The CA bundle. If absent, the system's root CAs are used. */
  readonly caPem: string | undefined;
  /** If true, the server's certificate is not verified (`insecureSkipTLSVerify`). */
  readonly skipsTlsVerify: boolean;
  /** The APIService's `Available` condition, as of the last check. */
  readonly isAvailable: boolean;
  /** Clients prefer groups, and versions within a group, that have a higher priority. */
  readonly groupPriority: number;
  readonly versionPriority: number;
}

/** Returns undefined for a local APIService, which this server handles itself. */
export function parseRemoteApi({ spec, status }: ApiService): RemoteApi | undefined {
  if (!spec?.service) return undefined;
  const { group = '', version = '', caBundle = '', service } = spec;
  return {
    group,
    version,
    apiVersion: apiVersionOf({ group, version }),
    service: { namespace: service.namespace ?? '', name: service.name ?? '', port: service.port ?? 443 },
    caPem: Buffer.from(caBundle, 'base64').toString().trim() || undefined,
    skipsTlsVerify: spec.insecureSkipTLSVerify ?? false,
    isAvailable: conditionOf(status?.conditions, 'Available')?.status === 'True',
    groupPriority: spec.groupPriorityMinimum,
    versionPriority: spec.versionPriority,
  };
}

/** The name that the server's certificate must be valid for. */
export const serverNameOf = ({ service }: RemoteApi): string => `${service.name}.${service.namespace}.svc`;
