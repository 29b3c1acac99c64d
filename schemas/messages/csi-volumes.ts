/** Data about CSI drivers and their volumes that a node agent and its node link exchange. */

/** The fields of a CSIDriver's spec that affect how a node mounts volumes. */
export interface CsiDriverSpec {
  readonly attachRequired?: boolean;
  readonly fsGroupPolicy?: string;
  readonly podInfoOnMount?: boolean;
  readonly requiresRepublish?: boolean;
  readonly serviceAccountTokenInSecrets?: boolean;
  readonly tokenRequests?: readonly { readonly audience?: string; readonly expirationSeconds?: number }[];
  readonly volumeLifecycleModes?: readonly string[];
}

type StringMap = Readonly<Record<string, string>>;

/** The API data about a pod's volume that must be passed to its CSI driver. */
export interface CsiVolumeInfo {
  /** Absent if no CSIDriver object exists. */
  readonly driver?: CsiDriverSpec;
  /** Absent if the volume needs no attach step. */
  readonly attachment?: { readonly attached: boolean; readonly metadata: StringMap; readonly error?: string };
  /** Contents of the Secrets that the volume references. */
  readonly secrets: { readonly stage?: StringMap; readonly publish?: StringMap; readonly expand?: StringMap };
  /** The size recorded in the claim. The volume may have been expanded since. */
  readonly claimedBytes?: number;
}

/** A CSI driver that runs on a node. */
export interface NodeDriver {
  readonly name: string;
  readonly nodeID: string;
  readonly topologyKeys: readonly string[];
  /** Maximum number of the driver's volumes on the node; absent if unlimited. */
  readonly volumesMax?: number;
}
