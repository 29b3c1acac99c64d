// external-snapshotter replaces its client with a directory that its module lacks, so it is built from here.
module troupe/csi-snapshotter

go 1.26.0

require (
	github.com/kubernetes-csi/external-snapshotter/client/v8 v8.7.0
	github.com/kubernetes-csi/external-snapshotter/v8 v8.7.1
)
