// Reconciles a Database, with five planted bugs. Without faults, every variant reaches the same state.

package main

import (
	"context"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
)

const (
	lateCleanup    = "late-cleanup"
	stuckFinalizer = "stuck-finalizer"
	ignoredError   = "ignored-error"
	staleCache     = "stale-cache"
	missedState    = "missed-state"
)

var bugs = []string{lateCleanup, stuckFinalizer, ignoredError, staleCache, missedState}

const finalizer = "example.com/catalog-entry"

type Reconciler struct {
	client.Client               // Reads from the cache.
	live          client.Reader // Reads from the API server.
	bug           string
}

func (r *Reconciler) Reconcile(ctx context.Context, request ctrl.Request) (ctrl.Result, error) {
	db := &Database{}
	if err := r.Get(ctx, request.NamespacedName, db); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if !db.DeletionTimestamp.IsZero() {
		return ctrl.Result{}, r.unregister(ctx, db)
	}
	for _, step := range []func(context.Context, *Database) error{
		r.register, r.ensureCredentials, r.ensureSchemaJob, r.ensureSettings,
	} {
		if err := step(ctx, db); err != nil {
			return ctrl.Result{}, err
		}
	}
	deployment, err := r.ensureDeployment(ctx, db)
	if err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{}, r.updateStatus(ctx, db, deployment)
}

// register adds the finalizer, and then creates the catalog entry that the finalizer removes.
func (r *Reconciler) register(ctx context.Context, db *Database) error {
	if err := r.patchFinalizers(ctx, db, controllerutil.AddFinalizer); err != nil {
		return err
	}
	return r.createIfMissing(ctx, newCatalogEntry(db))
}

func (r *Reconciler) unregister(ctx context.Context, db *Database) error {
	if !controllerutil.ContainsFinalizer(db, finalizer) {
		return nil
	}
	if r.bug == lateCleanup {
		// BUG: The finalizer is removed before the entry. After a kill that follows this write, the Database is gone,
		// and the entry is an orphan.
		if err := r.patchFinalizers(ctx, db, controllerutil.RemoveFinalizer); err != nil {
			return client.IgnoreNotFound(err)
		}
		return client.IgnoreNotFound(r.Delete(ctx, newCatalogEntry(db)))
	}
	err := r.Delete(ctx, newCatalogEntry(db))
	if r.bug == stuckFinalizer && err != nil {
		// BUG: NotFound counts as a failure. If the deletion is stored but answered with 504, every retry gets
		// NotFound, and the finalizer is never removed.
		return err
	}
	if client.IgnoreNotFound(err) != nil {
		return err
	}
	return client.IgnoreNotFound(r.patchFinalizers(ctx, db, controllerutil.RemoveFinalizer))
}

func (r *Reconciler) ensureCredentials(ctx context.Context, db *Database) error {
	return r.createIfMissing(ctx, newCredentials(db))
}

// ensureSchemaJob creates one Job per Database. Its name is generated, so the API server cannot reject a duplicate.
func (r *Reconciler) ensureSchemaJob(ctx context.Context, db *Database) error {
	reader := r.live
	if r.bug == staleCache {
		// BUG: The list comes from the cache, and a sleep is trusted to let the cache catch up. If Job events arrive
		// later than that, the next reconcile finds no Job and creates another.
		reader = r.Client
	}
	jobs := &batchv1.JobList{}
	if err := reader.List(ctx, jobs, client.InNamespace(db.Namespace)); err != nil {
		return err
	}
	for i := range jobs.Items {
		if metav1.IsControlledBy(&jobs.Items[i], db) {
			return nil
		}
	}
	err := r.Create(ctx, newSchemaJob(db))
	if r.bug == staleCache {
		time.Sleep(500 * time.Millisecond)
	}
	return err
}

func (r *Reconciler) ensureSettings(ctx context.Context, db *Database) error {
	settings := &corev1.ConfigMap{ObjectMeta: childMeta(db, db.Name+"-settings")}
	write := func() error {
		_, err := controllerutil.CreateOrUpdate(ctx, r.Client, settings, func() error {
			if r.bug == missedState && settings.Data != nil && !db.Spec.Maintenance {
				// BUG: Settings change only while the operator observes maintenance mode. If maintenance starts and
				// ends while the watches stall, the ConfigMap keeps the old settings.
				return nil
			}
			settings.Data = map[string]string{"maxConnections": strconv.Itoa(db.Spec.MaxConnections)}
			return nil
		})
		return err
	}
	if r.bug == ignoredError {
		// BUG: The settings are written once per generation, and a failure is only logged. After a 500, the status
		// reports the generation as observed, and the ConfigMap keeps the old settings.
		if db.Status.ObservedGeneration != db.Generation {
			if err := write(); err != nil {
				ctrl.LoggerFrom(ctx).Error(err, "failed to write the settings")
			}
		}
		return nil
	}
	return write()
}

func (r *Reconciler) ensureDeployment(ctx context.Context, db *Database) (*appsv1.Deployment, error) {
	deployment := newDeployment(db)
	_, err := controllerutil.CreateOrUpdate(ctx, r.Client, deployment, func() error {
		deployment.Spec.Replicas = new(db.Spec.Replicas)
		return nil
	})
	return deployment, err
}

func (r *Reconciler) updateStatus(ctx context.Context, db *Database, deployment *appsv1.Deployment) error {
	ready := metav1.Condition{
		Type: "Ready", Status: metav1.ConditionFalse, Reason: "ReplicasNotReady", ObservedGeneration: db.Generation,
	}
	if deployment.Status.ObservedGeneration == deployment.Generation &&
		deployment.Status.ReadyReplicas == db.Spec.Replicas {
		ready.Status, ready.Reason = metav1.ConditionTrue, "ReplicasReady"
	}
	if !meta.SetStatusCondition(&db.Status.Conditions, ready) {
		return nil
	}
	db.Status.ObservedGeneration = db.Generation
	return r.Status().Update(ctx, db)
}

func (r *Reconciler) createIfMissing(ctx context.Context, object client.Object) error {
	if err := r.Get(ctx, client.ObjectKeyFromObject(object), object); !apierrors.IsNotFound(err) {
		return err
	}
	return client.IgnoreAlreadyExists(r.Create(ctx, object))
}

func (r *Reconciler) patchFinalizers(ctx context.Context, db *Database, edit func(client.Object, string) bool) error {
	patch := client.MergeFromWithOptions(db.DeepCopy(), client.MergeFromWithOptimisticLock{})
	if !edit(db, finalizer) {
		return nil
	}
	return r.Patch(ctx, db, patch)
}
