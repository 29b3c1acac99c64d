module troupe/syntax-answers

go 1.27.0

require (
	github.com/robfig/cron/v3 v3.0.1
	k8s.io/apimachinery v0.37.3
	k8s.io/kube-openapi v0.0.0-20260721132016-d427ff9ee9ad
)
