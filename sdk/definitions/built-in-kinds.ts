/** The common built-in kinds. `kind` describes any other. */
import type * as apps from '../../schemas/api/apps-v1.js';
import type * as autoscaling from '../../schemas/api/autoscaling-v2.js';
import type * as batch from '../../schemas/api/batch-v1.js';
import type * as core from '../../schemas/api/core-v1.js';
import type * as discovery from '../../schemas/api/discovery-v1.js';
import type * as networking from '../../schemas/api/networking-v1.js';
import type * as policy from '../../schemas/api/policy-v1.js';
import type * as rbac from '../../schemas/api/rbac-v1.js';
import type * as storage from '../../schemas/api/storage-v1.js';
import { kind } from './kind.js';

const clusterScoped = { namespaced: false };

export const DaemonSet = kind<apps.IDaemonSet>('apps/v1', 'DaemonSet');
export const Deployment = kind<apps.IDeployment>('apps/v1', 'Deployment');
export const ReplicaSet = kind<apps.IReplicaSet>('apps/v1', 'ReplicaSet');
export const StatefulSet = kind<apps.IStatefulSet>('apps/v1', 'StatefulSet');
export const HorizontalPodAutoscaler = kind<autoscaling.IHorizontalPodAutoscaler>(
  'autoscaling/v2',
  'HorizontalPodAutoscaler',
);
export const CronJob = kind<batch.ICronJob>('batch/v1', 'CronJob');
export const Job = kind<batch.IJob>('batch/v1', 'Job');
export const ConfigMap = kind<core.IConfigMap>('v1', 'ConfigMap');
export const LimitRange = kind<core.ILimitRange>('v1', 'LimitRange');
export const Namespace = kind<core.INamespace>('v1', 'Namespace', clusterScoped);
export const Node = kind<core.INode>('v1', 'Node', clusterScoped);
export const PersistentVolume = kind<core.IPersistentVolume>('v1', 'PersistentVolume', clusterScoped);
export const PersistentVolumeClaim = kind<core.IPersistentVolumeClaim>('v1', 'PersistentVolumeClaim');
export const Pod = kind<core.IPod>('v1', 'Pod');
export const ResourceQuota = kind<core.IResourceQuota>('v1', 'ResourceQuota');
export const Secret = kind<core.ISecret>('v1', 'Secret');
export const Service = kind<core.IService>('v1', 'Service');
export const ServiceAccount = kind<core.IServiceAccount>('v1', 'ServiceAccount');
export const EndpointSlice = kind<discovery.IEndpointSlice>('discovery.k8s.io/v1', 'EndpointSlice');
export const Ingress = kind<networking.IIngress>('networking.k8s.io/v1', 'Ingress');
export const NetworkPolicy = kind<networking.INetworkPolicy>('networking.k8s.io/v1', 'NetworkPolicy');
export const PodDisruptionBudget = kind<policy.IPodDisruptionBudget>('policy/v1', 'PodDisruptionBudget');
export const ClusterRole = kind<rbac.IClusterRole>('rbac.authorization.k8s.io/v1', 'ClusterRole', clusterScoped);
export const ClusterRoleBinding = kind<rbac.IClusterRoleBinding>(
  'rbac.authorization.k8s.io/v1',
  'ClusterRoleBinding',
  clusterScoped,
);
export const Role = kind<rbac.IRole>('rbac.authorization.k8s.io/v1', 'Role');
export const RoleBinding = kind<rbac.IRoleBinding>('rbac.authorization.k8s.io/v1', 'RoleBinding');
export const StorageClass = kind<storage.IStorageClass>('storage.k8s.io/v1', 'StorageClass', clusterScoped);
