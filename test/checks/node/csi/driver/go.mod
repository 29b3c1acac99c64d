// The driver, and the sidecars that are built beside it. test/checks/node/csi/main.ts adds the versions of Kubernetes' libraries.
module troupe/csi-driver

go 1.27.0

require (
	github.com/kubernetes-csi/external-attacher/v4 v4.13.1
	github.com/kubernetes-csi/external-provisioner/v6 v6.4.1
	github.com/kubernetes-csi/external-resizer/v2 v2.3.1
	github.com/kubernetes-csi/external-snapshotter/client/v8 v8.7.0
	github.com/kubernetes-csi/external-snapshotter/v8 v8.7.1
	github.com/kubernetes-csi/livenessprobe v1.1.1-0.20261123145223-11bc0d8e45f8
	github.com/kubernetes-csi/node-driver-registrar v1.3.1-0.20261123145223-94d9281501c9
	k8s.io/kubernetes v1.37.3
)
