/** The parsed flags of `troupe up`. */
import type { IngressProxySetting } from '../../../networking/proxy/ingress-proxy-setting.js';
import type { AccessFlags } from '../../../server/auth/access-options.js';
import type { AuthorizationMode } from '../../../server/auth/authorization.js';
import type { BalancerPoolFlag } from '../../../server/flags/balancer-pool-flag.js';
import type { ContainmentFlags } from '../../../server/flags/containment-flags.js';
import type { FastReplacementFlag } from '../../../server/flags/fast-replacement-flag.js';
import type { FeatureFlags } from '../../../server/flags/feature-flags.js';
import type { ImagePullsFlag } from '../../../server/flags/image-pulls-flag.js';
import type { NodeGraceFlag } from '../../../server/flags/node-grace-flag.js';
import type { TracingFlags } from '../../../server/flags/tracing-flags.js';
import type { NetworkSwitch } from '../../../server/node/machine-network.js';
import type { MachineChoice } from '../../../server/node/resolve-machine-options.js';

export interface UpOptions
  extends MachineChoice,
    AccessFlags,
    BalancerPoolFlag,
    NodeGraceFlag,
    FastReplacementFlag,
    ImagePullsFlag,
    FeatureFlags,
    ContainmentFlags,
    TracingFlags {
  readonly config?: string;
  readonly data: string;
  readonly api?: { readonly host: string; readonly port: number };
  readonly demo: boolean;
  readonly hosts?: number;
  readonly bus?: string;
  readonly store?: string;
  readonly storeCaFile?: string;
  readonly cluster: string;
  readonly allowChaos?: boolean;
  readonly schedulerConfig?: string;
  readonly rebalance?: boolean;
  readonly authorizationMode?: AuthorizationMode;
  readonly encryptionConfig?: string;
  readonly network?: NetworkSwitch;
  readonly edge?: IngressProxySetting;
  readonly edgeAddress?: string;
  readonly serviceCidr?: string;
  readonly kubeconfigMerge?: boolean;
  readonly nodeContainer?: 'on' | 'off' | undefined;
  /** Run the cluster in the background, and exit once it is ready. */
  readonly detach?: boolean;
}
