/** The names by which users and clients refer to the bundles of CRDs that come with Troupe. */
export const BUNDLE_NAMES = [
  'backup',
  'gateway-api',
  'helm',
  'multicluster',
  'multicluster-services',
  'scheduling',
  'troupe',
] as const;

export const BUNDLES_FLAG = '--disable-crd-bundles';

/** The query with which a read of CRDs leaves out the bundles that are not stored yet. Other servers ignore it. */
export const STORED_ONLY = 'storedOnly=true';

/** Splits the value of the flag. */
export const parseBundleNames = (text = ''): string[] => text.split(',').flatMap((name) => name.trim() || []);

/** Returns the bundle that a kind would belong to, judging by its group. */
export function bundleNameOf(group: string, kind: string): string | undefined {
  if (group === 'gateway.networking.k8s.io') return 'gateway-api';
  if (group === 'multicluster.x-k8s.io') return kind.startsWith('Service') ? 'multicluster-services' : 'multicluster';
  return group === 'troupe.dev' ? 'troupe' : BUNDLE_NAMES.find((name) => group === `${name}.troupe.dev`);
}

/** kubectl's message for a kind that is not served, with the switch that may be the cause. */
export function unknownKindMessage(apiVersion: string, kind: string): string {
  const bundle = bundleNameOf(apiVersion.split('/')[0]!, kind);
  const hint = bundle ? `; check that the bundle ${bundle} is not disabled by ${switchesOf(bundle)}` : '';
  return `no matches for kind "${kind}" in version "${apiVersion}"${hint}`;
}

export const switchesOf = (bundle: string): string =>
  bundle === 'gateway-api' ? `${BUNDLES_FLAG} or --edge off` : BUNDLES_FLAG;
