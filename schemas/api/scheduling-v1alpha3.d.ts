// Generated from the types of Kubernetes 1.37.3 by tools/openapi/import/main.ts. Do not edit.

export interface ITopologyConstraint {
  key: string;
}

export interface IWorkloadPodGroupAllDisruptionMode {
}

export interface IWorkloadPodGroupBasicSchedulingPolicy {
}

export interface IWorkloadPodGroupDisruptionMode {
  all?: IWorkloadPodGroupAllDisruptionMode;
  single?: IWorkloadPodGroupSingleDisruptionMode;
}

export interface IWorkloadPodGroupGangSchedulingPolicy {
  minCount?: number;
}

export interface IWorkloadPodGroupResourceClaim {
  name: string;
  resourceClaimName?: string;
  resourceClaimTemplateName?: string;
}

export interface IWorkloadPodGroupSchedulingConstraints {
  topology?: ITopologyConstraint[];
}

export interface IWorkloadPodGroupSchedulingPolicy {
  basic?: IWorkloadPodGroupBasicSchedulingPolicy;
  gang?: IWorkloadPodGroupGangSchedulingPolicy;
}

export interface IWorkloadPodGroupSingleDisruptionMode {
}
