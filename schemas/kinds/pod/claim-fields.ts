/** The fields of a pod's status that name its generated claims. Only the control plane sets them. */
export const CLAIM_FIELDS = ['resourceClaimStatuses', 'extendedResourceClaimStatus'] as const;
