package main

import (
	"encoding/json"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	quota "k8s.io/apiserver/pkg/quota/v1"
	"k8s.io/apiserver/pkg/quota/v1/generic"
	"k8s.io/client-go/tools/cache"
	"k8s.io/kubernetes/pkg/quota/v1/evaluator/core"
	testclock "k8s.io/utils/clock/testing"
)

// answerQuota has what is used of each resource that the quota limits, as the quota's controller counts it.
func answerQuota(question json.RawMessage) string {
	var asked struct {
		Now     time.Time
		Spec    corev1.ResourceQuotaSpec
		Objects []json.RawMessage
	}
	read(question, &asked)
	stored := map[string]cache.Indexer{}
	for _, resource := range []string{"pods", "services", "persistentvolumeclaims"} {
		stored[resource] = cache.NewIndexer(cache.MetaNamespaceKeyFunc, cache.Indexers{cache.NamespaceIndex: cache.MetaNamespaceIndexFunc})
	}
	for _, data := range asked.Objects {
		var head struct{ Kind string }
		read(data, &head)
		switch head.Kind {
		case "Pod":
			must(stored["pods"].Add(objectOf[corev1.Pod](data)))
		case "Service":
			must(stored["services"].Add(objectOf[corev1.Service](data)))
		case "PersistentVolumeClaim":
			must(stored["persistentvolumeclaims"].Add(objectOf[corev1.PersistentVolumeClaim](data)))
		}
	}
	lister := func(resource schema.GroupVersionResource) (cache.GenericLister, error) {
		return cache.NewGenericLister(stored[resource.Resource], resource.GroupResource()), nil
	}
	registry := generic.NewRegistry([]quota.Evaluator{
		core.NewPodEvaluator(lister, testclock.NewFakeClock(asked.Now)),
		core.NewServiceEvaluator(lister),
		core.NewPersistentVolumeClaimEvaluator(lister),
	})
	used, err := quota.CalculateUsage("a", asked.Spec.Scopes, asked.Spec.Hard, registry, asked.Spec.ScopeSelector)
	must(err)
	amounts := map[string]string{}
	for name, quantity := range used {
		amounts[string(name)] = quantity.String()
	}
	return text(amounts)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
