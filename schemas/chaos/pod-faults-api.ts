/** The protocol of `/troupe/v1/pod-faults` (features/pod-faults/README.md), and of the node query behind it. */
export const POD_FAULTS_PATH = '/troupe/v1/pod-faults';

export const podFaultActions = ['isolate', 'drop-packets', 'latency', 'freeze'] as const;
export type PodFaultAction = (typeof podFaultActions)[number];

export const podFaultLimits = {
  /** Applying a fault can take almost as long. */
  forMsMin: 1_000,
  /** The resolution of the nftables rule. */
  rateMin: 0.0001,
  delayMsMin: 1,
  /** Beyond this, clients time out as if the pod were isolated. */
  delayMsMax: 10_000,
} as const;

export interface PodFault {
  readonly action: PodFaultAction;
  readonly forMs: number;
  /** The share of packets that `drop-packets` drops. */
  readonly rate?: number | undefined;
  /** What `latency` adds to each packet that the pod sends. */
  readonly delayMs?: number | undefined;
}

export interface PodFaultQuery {
  /** The `NAMESPACE/NAME` that the client is authorized for. The gateway cannot check the UID of a pod that is gone. */
  readonly pod: string;
  readonly uid: string;
  /** The client chooses it, so that it can end a fault whose response was lost. */
  readonly id: string;
  /** Absent to end the fault. */
  readonly fault?: PodFault | undefined;
}

export interface PodFaultResult {
  /** When a fault is ended: why it may not have lasted until then, or until it expired. */
  readonly interruption?: string | undefined;
}
