// A controller-runtime operator that tests `troupe chaos operator`. The environment variable BUG selects one of the
// planted bugs in reconciler.go. Without it, the operator is correct. It listens on no port.
package main

import (
	"fmt"
	"os"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

func main() {
	if err := run(os.Getenv("BUG")); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(bug string) error {
	if bug != "" && !slices.Contains(bugs, bug) {
		return fmt.Errorf("unknown BUG %q: expected one of %v", bug, bugs)
	}
	ctrl.SetLogger(zap.New())
	registerDatabase(scheme.Scheme)

	config, err := ctrl.GetConfig()
	if err != nil {
		return fmt.Errorf("failed to load the kubeconfig: %w", err)
	}
	manager, err := ctrl.NewManager(config, ctrl.Options{
		Metrics:                       metricsserver.Options{BindAddress: "0"},
		LeaderElection:                true,
		LeaderElectionID:              "database-operator",
		LeaderElectionNamespace:       "default",
		LeaderElectionReleaseOnCancel: true,
	})
	if err != nil {
		return fmt.Errorf("failed to create the manager: %w", err)
	}
	err = ctrl.NewControllerManagedBy(manager).
		For(&Database{}).
		Owns(&corev1.Secret{}).
		Owns(&corev1.ConfigMap{}).
		Owns(&batchv1.Job{}).
		Owns(&appsv1.Deployment{}).
		Complete(&Reconciler{Client: manager.GetClient(), live: manager.GetAPIReader(), bug: bug})
	if err != nil {
		return fmt.Errorf("failed to create the controller: %w", err)
	}
	return manager.Start(ctrl.SetupSignalHandler())
}
