// The objects that the operator creates for a Database.

package main

import (
	"crypto/rand"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func childMeta(db *Database, name string) metav1.ObjectMeta {
	owner := metav1.NewControllerRef(db, groupVersion.WithKind("Database"))
	return metav1.ObjectMeta{Namespace: db.Namespace, Name: name, OwnerReferences: []metav1.OwnerReference{*owner}}
}

// newCatalogEntry returns a ConfigMap in another namespace. It cannot have an owner, so a finalizer must remove it.
func newCatalogEntry(db *Database) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: "catalog", Name: db.Namespace + "." + db.Name},
		Data:       map[string]string{"credentials": db.Name + "-credentials"},
	}
}

func newCredentials(db *Database) *corev1.Secret {
	return &corev1.Secret{
		ObjectMeta: childMeta(db, db.Name+"-credentials"),
		Data:       map[string][]byte{"password": []byte(rand.Text())},
	}
}

func newSchemaJob(db *Database) *batchv1.Job {
	job := &batchv1.Job{ObjectMeta: childMeta(db, "")}
	job.GenerateName = db.Name + "-schema-"
	job.Spec.Template.Spec = corev1.PodSpec{
		RestartPolicy: corev1.RestartPolicyNever,
		Containers:    []corev1.Container{{Name: "schema", Image: "database-schema:1"}},
	}
	return job
}

// newDeployment returns a Deployment whose pod template does not depend on the spec. A changed template would leave an
// old ReplicaSet, so the final state would depend on which states the operator observed.
func newDeployment(db *Database) *appsv1.Deployment {
	labels := map[string]string{"example.com/database": db.Name}
	return &appsv1.Deployment{
		ObjectMeta: childMeta(db, db.Name),
		Spec: appsv1.DeploymentSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "database", Image: "database:1"}}},
			},
		},
	}
}
