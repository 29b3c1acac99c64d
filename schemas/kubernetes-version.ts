/** The minor version of Kubernetes 1 whose API Troupe serves. schemas/kinds/README.md lists the steps to raise it. */
export const KUBERNETES_MINOR = 37;

export const KUBERNETES_VERSION = `v1.${KUBERNETES_MINOR}.0`;
