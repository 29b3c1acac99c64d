/** Selects a check's specs from the titles of all, which include their labels. */

/** What `further-specs` leaves out. Read the source of any spec that a new version adds, for the last two rules. */
const LEFT_OUT = [
  /\[(Conformance|NodeConformance|Disruptive|Slow|Serial|Alpha|Beta)\]|\[Feature:/,
  // Storage drivers and local volumes. The specs of volume metrics install a CSI driver.
  /\[Driver:|CSI|NFS|PersistentVolumes-(local|expansion)|Volume metrics/,
  /\[DRA\]|AppArmor|InPlace/,
  // These use a cloud's API, its metadata server, SSH or a private registry.
  /\[Provider:/,
  // These connect to public servers.
  /\[sig-windows\]/,
];

/** A few quick specs that together use the API, the images, the registry, the network and the kubelet port. */
const SAMPLES = {
  conformance:
    /ImageVolume|provide DNS for the cluster|functioning NodePort|Kubectl expose|not allow privilege escalation|Watchers should observe add|ConfigMap should be consumable via environment variable \[/,
  'further-specs':
    /ServerSideApply|request timeout|client-go should negotiate|health handlers|can be classified|NodeAuthenticator|hairpin|CLOSE_WAIT|terminated_containers/,
};
/** These need more than two machines. */
const ZONAL = /Topology Hints|Traffic Distribution|HealthCheckNodePort correctly/;

/** Specs with tight deadlines, such as a pod's grace period, do not share the cores with the others. */
export const batchOf = (title: string): string =>
  /terminating endpoints(?= when)|1000 times/.exec(title)?.[0].replaceAll(' ', '-') ?? 'main';

export function selectSpecs(
  titles: readonly string[],
  list: keyof typeof SAMPLES,
  { sample = false, zones = false, distributed = false } = {},
): string[] {
  return titles
    .filter((title) =>
      list === 'conformance' ? title.includes('[Conformance]') : !LEFT_OUT.some((rule) => rule.test(title)),
    )
    .filter((title) => (!sample || SAMPLES[list].test(title)) && (!zones || ZONAL.test(title)))
    .filter((title) => !distributed || title.includes('[sig-network]'));
}
