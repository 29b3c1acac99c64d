/** Manifests for dynamic resource allocation. */
import type { IDevice, IDeviceClaim, IDeviceRequest, IExactDeviceRequest } from '../../schemas/api/resource-v1.js';

export const DEVICE_DRIVER = 'gpu.example.com';
const apiVersion = 'resource.k8s.io/v1';

export const selecting = (...expressions: readonly string[]) => ({
  selectors: expressions.map((expression) => ({ cel: { expression } })),
});

export const aDeviceClass = (name: string, spec: object = {}) => ({
  apiVersion,
  kind: 'DeviceClass',
  metadata: { name },
  spec,
});

/** The only slice of the pool with the same name, unless `spec` says otherwise. */
export const aSlice = (name: string, devices: readonly (IDevice | string)[] | undefined, spec: object) => ({
  apiVersion,
  kind: 'ResourceSlice',
  metadata: { name },
  spec: {
    driver: DEVICE_DRIVER,
    pool: { name, generation: 1, resourceSliceCount: 1 },
    devices: devices?.map((device) => (typeof device === 'string' ? { name: device } : device)),
    ...spec,
  },
});

export const aRequest = (
  deviceClassName: string,
  more: Partial<IExactDeviceRequest> = {},
  name = 'gpu',
): IDeviceRequest => ({
  name,
  exactly: { deviceClassName, ...more },
});

export const aClaim = (name: string, devices: IDeviceClaim) => ({
  apiVersion,
  kind: 'ResourceClaim',
  metadata: { name },
  spec: { devices },
});

export const aClaimTemplate = (name: string, devices: IDeviceClaim) => ({
  apiVersion,
  kind: 'ResourceClaimTemplate',
  metadata: { name },
  spec: { spec: { devices } },
});

export const aTaintRule = (name: string, deviceSelector: object, effect: string) => ({
  apiVersion,
  kind: 'DeviceTaintRule',
  metadata: { name },
  spec: { deviceSelector, taint: { key: 'example.com/broken', effect } },
});

/** The options of `aPod` for a container that uses one claim. */
export const claiming = (source: { readonly claim: string } | { readonly template: string }, pod: object = {}) => ({
  container: { resources: { claims: [{ name: 'gpu' }] } },
  pod: {
    resourceClaims: [
      {
        name: 'gpu',
        ...('claim' in source ? { resourceClaimName: source.claim } : { resourceClaimTemplateName: source.template }),
      },
    ],
    ...pod,
  },
});
