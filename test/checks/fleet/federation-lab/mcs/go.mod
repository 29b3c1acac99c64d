module troupe.dev/mcs-suite

go 1.27.0

require (
	k8s.io/api v0.37.3
	k8s.io/client-go v0.37.3
	sigs.k8s.io/mcs-api/conformance v0.5.2
)
