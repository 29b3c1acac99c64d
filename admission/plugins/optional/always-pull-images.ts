/**
 * AlwaysPullImages: forces a pull, so that a pod cannot use an image that was pulled with someone else's credentials.
 */
import { ForbiddenError } from '../../../schemas/errors.js';
import { notSupported } from '../../../schemas/meta/field-errors.js';
import type { PodSpec } from '../../../schemas/meta/object.js';
import type { AdmissionPlugin, AdmissionRequest } from '../../../runtime/writes/admission-plugin.js';
import { containersIn, isPodWrite, specOf, withSpec } from './pods.js';

const ALWAYS = 'Always' as const;

/** An update that adds no image needs no new pull. */
function addsImages({ operation, object, oldObject }: AdmissionRequest): boolean {
  if (operation === 'CREATE') return true;
  const before = new Set(containersIn(specOf(oldObject)).map(([, { image }]) => image));
  return containersIn(specOf(object)).some(([, { image }]) => !before.has(image));
}

const withAlwaysPull = <C extends object>(containers: readonly C[]): C[] =>
  containers.map((container) => ({ ...container, imagePullPolicy: ALWAYS }));

function alwaysPulled({ initContainers, containers = [], ephemeralContainers, volumes }: Partial<PodSpec>) {
  return {
    containers: withAlwaysPull(containers),
    ...(initContainers && { initContainers: withAlwaysPull(initContainers) }),
    ...(ephemeralContainers && { ephemeralContainers: withAlwaysPull(ephemeralContainers) }),
    ...(volumes?.some(({ image }) => image) && {
      volumes: volumes.map((volume) =>
        volume.image ? { ...volume, image: { ...volume.image, pullPolicy: ALWAYS } } : volume,
      ),
    }),
  };
}

/** Returns the paths and values of all pull policies other than Always. */
function otherPullPolicies(spec: Partial<PodSpec>): readonly (readonly [path: string, policy: string | undefined])[] {
  const containers = containersIn(spec).map(
    ([path, { imagePullPolicy }]) => [`${path}.imagePullPolicy`, imagePullPolicy] as const,
  );
  const volumes = (spec.volumes ?? []).flatMap(({ image }, i) =>
    image ? [[`spec.volumes[${i}].image.pullPolicy`, image.pullPolicy] as const] : [],
  );
  return [...containers, ...volumes].filter(([, policy]) => policy !== ALWAYS);
}

export const alwaysPullImages: AdmissionPlugin = {
  name: 'AlwaysPullImages',
  handles: isPodWrite,
  change: (request) =>
    addsImages(request) && otherPullPolicies(specOf(request.object)).length > 0
      ? withSpec(request, alwaysPulled(specOf(request.object)))
      : undefined,
  check(request) {
    const [first] = addsImages(request) ? otherPullPolicies(specOf(request.object)) : [];
    if (!first) return;
    const { field, message } = notSupported(first[0], first[1] ?? '', [ALWAYS]);
    const name = request.object?.metadata.name ?? '';
    throw new ForbiddenError({ group: '', resource: 'pods', name }, `${field}: ${message}`);
  },
};
