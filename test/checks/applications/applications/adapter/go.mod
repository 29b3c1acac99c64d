module adapter

go 1.27.0

require sigs.k8s.io/custom-metrics-apiserver v1.36.0
