/** Finds the services that a deployment would start without the data that they had. Pure. */
import type { KubeObject } from '../../schemas/meta/object.js';
import { hashOf, isAnonymousClaim } from '../../schemas/stacks/object-names.js';
import type { Manifest } from '../convert/conversion.js';
import type { Doubt, Surroundings } from './other-projects.js';
import { mountedIds, type Plan } from './plan.js';
import { idOf, isWorkload, serviceOf } from './stack-objects.js';
import { templateOf } from './stamp-workloads.js';
import type { UnclaimedData } from './unclaimed-data.js';

/** The claim at each mount path, or undefined for another kind of volume. */
export function claimsByPath(workload: Manifest | KubeObject): Map<string, string | undefined> {
  const { containers, volumes = [] } = templateOf(workload).spec!;
  const claims = new Map(volumes.map(({ name, persistentVolumeClaim }) => [name, persistentVolumeClaim?.claimName]));
  return new Map(containers[0]!.volumeMounts?.map(({ name, mountPath }) => [mountPath, claims.get(name)]));
}

/** `planned` are claims that do not exist yet. The data is kept, so scripts need no consent. */
export function findLeftData(
  plan: Plan,
  { own, images }: Surroundings,
  unclaimed: readonly UnclaimedData[],
  planned: readonly Manifest[],
): Doubt[] {
  const mounted = new Set(plan.services.flatMap(({ workload }) => mountedIds(workload)));
  const unused = [...plan.unusedClaims, ...planned].flatMap((one) => (mounted.has(idOf(one)) ? [] : one.metadata.name));
  const removed = plan.pruned.filter(isWorkload).map(serviceOf);
  const texts = plan.services.flatMap(({ name, workload }) => {
    const live = own.find((one) => serviceOf(one) === name);
    const [before, after] = [live && claimsByPath(live), claimsByPath(workload)];
    return [...new Set([...after.keys(), ...(images.of(workload) ?? [])])].flatMap((path) => {
      if (before && before.has(path) === after.has(path) && before.get(path) === after.get(path)) return [];
      const start = `service ${name} starts without the earlier data of ${path}`;
      const isKept = plan.shared.some((step) => step.live && step.object.metadata.name === after.get(path));
      const anonymous = unused.find((one) => !isKept && isAnonymousClaim(one) && one.endsWith(`.${hashOf(path)}`));
      const claim = before?.get(path) ?? anonymous;
      if (claim) return `${start}: to use it, mount a volume with \`external: true\` and \`name: ${claim}\` there`;
      const isOnNode = unclaimed.some(
        ({ service, paths, claims }) =>
          claims.length === 0 &&
          paths.includes(path) &&
          (live ? service === name && !isAnonymousClaim(after.get(path) ?? '') : removed.includes(service)),
      );
      return isOnNode ? `${start}: \`troupe volume list --deleted\` shows it afterwards` : [];
    });
  });
  return texts.map((text) => ({ text }));
}
