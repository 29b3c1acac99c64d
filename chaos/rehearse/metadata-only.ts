/** The `Accept` header of a list that has only the objects' metadata. */
export const METADATA_ONLY = 'application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io';
