// The Database custom resource. Its schema is in crd.yaml.

package main

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

var groupVersion = schema.GroupVersion{Group: "example.com", Version: "v1"}

type Database struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   DatabaseSpec   `json:"spec"`
	Status DatabaseStatus `json:"status,omitzero"`
}

type DatabaseSpec struct {
	Replicas       int32 `json:"replicas"`
	MaxConnections int   `json:"maxConnections"`
	Maintenance    bool  `json:"maintenance,omitempty"`
}

type DatabaseStatus struct {
	ObservedGeneration int64              `json:"observedGeneration,omitempty"`
	Conditions         []metav1.Condition `json:"conditions,omitempty"`
}

type DatabaseList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []Database `json:"items"`
}

func registerDatabase(scheme *runtime.Scheme) {
	scheme.AddKnownTypes(groupVersion, &Database{}, &DatabaseList{})
	metav1.AddToGroupVersion(scheme, groupVersion)
}

func (db *Database) DeepCopy() *Database {
	out := *db
	db.ObjectMeta.DeepCopyInto(&out.ObjectMeta)
	out.Status.Conditions = slices.Clone(db.Status.Conditions)
	return &out
}

func (db *Database) DeepCopyObject() runtime.Object {
	return db.DeepCopy()
}

func (list *DatabaseList) DeepCopyObject() runtime.Object {
	out := *list
	list.ListMeta.DeepCopyInto(&out.ListMeta)
	out.Items = make([]Database, len(list.Items))
	for i := range list.Items {
		out.Items[i] = *list.Items[i].DeepCopy()
	}
	return &out
}
