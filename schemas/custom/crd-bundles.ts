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
