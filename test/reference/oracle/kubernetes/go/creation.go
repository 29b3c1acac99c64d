package main

import (
	"context"
	"encoding/json"
	"sort"
	"strings"

	"k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apiserver/pkg/endpoints/request"
	"k8s.io/apiserver/pkg/registry/rest"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/capabilities"
	"k8s.io/kubernetes/pkg/registry/admissionregistration/mutatingwebhookconfiguration"
	"k8s.io/kubernetes/pkg/registry/admissionregistration/validatingwebhookconfiguration"
	"k8s.io/kubernetes/pkg/registry/apps/controllerrevision"
	"k8s.io/kubernetes/pkg/registry/apps/daemonset"
	"k8s.io/kubernetes/pkg/registry/apps/deployment"
	"k8s.io/kubernetes/pkg/registry/apps/replicaset"
	"k8s.io/kubernetes/pkg/registry/apps/statefulset"
	"k8s.io/kubernetes/pkg/registry/autoscaling/horizontalpodautoscaler"
	"k8s.io/kubernetes/pkg/registry/batch/cronjob"
	"k8s.io/kubernetes/pkg/registry/batch/job"
	"k8s.io/kubernetes/pkg/registry/certificates/clustertrustbundle"
	"k8s.io/kubernetes/pkg/registry/certificates/podcertificaterequest"
	"k8s.io/kubernetes/pkg/registry/coordination/lease"
	"k8s.io/kubernetes/pkg/registry/core/configmap"
	"k8s.io/kubernetes/pkg/registry/core/endpoint"
	"k8s.io/kubernetes/pkg/registry/core/event"
	"k8s.io/kubernetes/pkg/registry/core/limitrange"
	"k8s.io/kubernetes/pkg/registry/core/namespace"
	"k8s.io/kubernetes/pkg/registry/core/node"
	"k8s.io/kubernetes/pkg/registry/core/persistentvolumeclaim"
	"k8s.io/kubernetes/pkg/registry/core/pod"
	"k8s.io/kubernetes/pkg/registry/core/podtemplate"
	"k8s.io/kubernetes/pkg/registry/core/replicationcontroller"
	"k8s.io/kubernetes/pkg/registry/core/resourcequota"
	"k8s.io/kubernetes/pkg/registry/core/secret"
	"k8s.io/kubernetes/pkg/registry/core/serviceaccount"
	"k8s.io/kubernetes/pkg/registry/discovery/endpointslice"
	"k8s.io/kubernetes/pkg/registry/flowcontrol/flowschema"
	"k8s.io/kubernetes/pkg/registry/flowcontrol/prioritylevelconfiguration"
	"k8s.io/kubernetes/pkg/registry/networking/ingress"
	"k8s.io/kubernetes/pkg/registry/networking/ingressclass"
	"k8s.io/kubernetes/pkg/registry/networking/ipaddress"
	"k8s.io/kubernetes/pkg/registry/networking/networkpolicy"
	"k8s.io/kubernetes/pkg/registry/networking/servicecidr"
	"k8s.io/kubernetes/pkg/registry/node/runtimeclass"
	"k8s.io/kubernetes/pkg/registry/policy/poddisruptionbudget"
	"k8s.io/kubernetes/pkg/registry/rbac/clusterrole"
	"k8s.io/kubernetes/pkg/registry/rbac/clusterrolebinding"
	"k8s.io/kubernetes/pkg/registry/rbac/role"
	"k8s.io/kubernetes/pkg/registry/rbac/rolebinding"
	"k8s.io/kubernetes/pkg/registry/resource/deviceclass"
	"k8s.io/kubernetes/pkg/registry/resource/devicetaintrule"
	"k8s.io/kubernetes/pkg/registry/resource/resourceslice"
	"k8s.io/kubernetes/pkg/registry/scheduling/priorityclass"
	"k8s.io/kubernetes/pkg/registry/storage/csidriver"
	"k8s.io/kubernetes/pkg/registry/storage/csinode"
	"k8s.io/kubernetes/pkg/registry/storage/csistoragecapacity"
	"k8s.io/kubernetes/pkg/registry/storage/storageclass"
	"k8s.io/kubernetes/pkg/registry/storage/volumeattachment"
	"k8s.io/kubernetes/pkg/registry/storage/volumeattributesclass"
	"k8s.io/kubernetes/pkg/registry/storagemigration/storagemigration"
)

// strategies has what Kubernetes does with a new object of each kind.
var strategies = map[string]rest.RESTCreateStrategy{
	"MutatingWebhookConfiguration":   mutatingwebhookconfiguration.Strategy,
	"ValidatingWebhookConfiguration": validatingwebhookconfiguration.Strategy,
	"ControllerRevision":             controllerrevision.Strategy,
	"DaemonSet":                      daemonset.Strategy,
	"Deployment":                     deployment.Strategy,
	"ReplicaSet":                     replicaset.Strategy,
	"StatefulSet":                    statefulset.Strategy,
	"HorizontalPodAutoscaler":        horizontalpodautoscaler.Strategy,
	"CronJob":                        cronjob.Strategy,
	"Job":                            job.Strategy,
	"Lease":                          lease.Strategy,
	"ConfigMap":                      configmap.Strategy,
	"Endpoints":                      endpoint.Strategy,
	"Event":                          event.Strategy,
	"LimitRange":                     limitrange.Strategy,
	"Namespace":                      namespace.Strategy,
	"Node":                           node.Strategy,
	"PersistentVolumeClaim":          persistentvolumeclaim.Strategy,
	"Pod":                            pod.Strategy,
	"PodTemplate":                    podtemplate.Strategy,
	"ReplicationController":          replicationcontroller.Strategy,
	"ResourceQuota":                  resourcequota.Strategy,
	"Secret":                         secret.Strategy,
	"ServiceAccount":                 serviceaccount.Strategy,
	"EndpointSlice":                  endpointslice.Strategy,
	"FlowSchema":                     flowschema.Strategy,
	"PriorityLevelConfiguration":     prioritylevelconfiguration.Strategy,
	"Ingress":                        ingress.Strategy,
	"IngressClass":                   ingressclass.Strategy,
	"IPAddress":                      ipaddress.Strategy,
	"NetworkPolicy":                  networkpolicy.Strategy,
	"ServiceCIDR":                    servicecidr.Strategy,
	"RuntimeClass":                   runtimeclass.Strategy,
	"PodDisruptionBudget":            poddisruptionbudget.Strategy,
	"ClusterRole":                    clusterrole.Strategy,
	"ClusterRoleBinding":             clusterrolebinding.Strategy,
	"Role":                           role.Strategy,
	"RoleBinding":                    rolebinding.Strategy,
	"DeviceClass":                    deviceclass.Strategy,
	"ResourceSlice":                  resourceslice.Strategy,
	"PriorityClass":                  priorityclass.Strategy,
	"CSIDriver":                      csidriver.Strategy,
	"CSINode":                        csinode.Strategy,
	"CSIStorageCapacity":             csistoragecapacity.Strategy,
	"StorageClass":                   storageclass.Strategy,
	"VolumeAttachment":               volumeattachment.Strategy,
	"VolumeAttributesClass":          volumeattributesclass.Strategy,
	"ClusterTrustBundle":             clustertrustbundle.Strategy,
	"PodCertificateRequest":          podcertificaterequest.NewStrategy(),
	"DeviceTaintRule":                devicetaintrule.Strategy,
	"StorageVersionMigration":        storagemigration.Strategy,
}

func init() {
	klog.SetLogger(klog.New(nil)) // It tells of its own contradictions.
	capabilities.Setup(true, 0)   // Privileged containers are allowed, as nearly every cluster does.
}

// answerCreation makes of an object what is stored, or tells all that is wrong with it.
func answerCreation(question json.RawMessage) string {
	object, gvk, err := decoded(question)
	if err != nil {
		return "refused"
	}
	strategy, namespace := strategies[gvk.Kind], ""
	if strategy.NamespaceScoped() {
		namespace = "default"
	}
	ctx := request.WithNamespace(context.Background(), namespace)
	ctx = request.WithRequestInfo(ctx, &request.RequestInfo{APIGroup: gvk.Group, APIVersion: gvk.Version, Verb: "create"})
	metadata, err := meta.Accessor(object)
	if err != nil {
		panic(err)
	}
	rest.FillObjectMetaSystemFields(metadata)
	metadata.SetUID("u") // Jobs have it in their labels.
	if err := rest.BeforeCreate(strategy, ctx, object); err != nil {
		return causes(err)
	}
	// What is read again has its defaults again.
	stored, _, err := decoded(encoded(object, gvk.GroupVersion()))
	if err != nil {
		panic(err)
	}
	return said(encoded(stored, gvk.GroupVersion()))
}

func causes(err error) string {
	texts := []string{}
	for _, cause := range err.(errors.APIStatus).Status().Details.Causes {
		texts = append(texts, cause.Field+": "+cause.Message)
	}
	sort.Strings(texts)
	return strings.Join(texts, "\n")
}
