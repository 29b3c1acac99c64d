// Starts a component of cert-manager, which the name of the executable selects, with the arguments that its chart
// passes. The published Go module has all the controllers and the webhook server, but not the main packages.
package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	defaults "github.com/cert-manager/cert-manager/internal/apis/config/controller/v1alpha1"
	"github.com/cert-manager/cert-manager/internal/webhook"
	"github.com/cert-manager/cert-manager/pkg/controller"
	"github.com/cert-manager/cert-manager/pkg/controller/cainjector"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/acme"
	"github.com/cert-manager/cert-manager/pkg/issuer/acme/http/solver"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/ca"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/selfsigned"
	"github.com/cert-manager/cert-manager/pkg/util"
	"github.com/cert-manager/cert-manager/pkg/webhook/options"
)

func main() {
	ctrl.SetLogger(klog.Background())
	pflag.CommandLine.ParseErrorsWhitelist.UnknownFlags = true
	components := map[string]func(context.Context) error{
		"controller": runController, "webhook": runWebhook, "cainjector": runInjector, "acmesolver": runSolver,
	}
	check(components[filepath.Base(os.Args[0])](context.Background()))
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

// Runs the default controllers, without leader election.
func runController(ctx context.Context) error {
	o := controller.ContextOptions{KubernetesAPIQPS: 20, KubernetesAPIBurst: 50}
	o.HTTP01SolverResourceRequestCPU, o.HTTP01SolverResourceLimitsCPU = resource.MustParse("10m"), resource.MustParse("1")
	o.HTTP01SolverResourceRequestMemory = resource.MustParse("64Mi")
	o.HTTP01SolverResourceLimitsMemory = resource.MustParse("256Mi")
	o.ACMEHTTP01SolverRunAsNonRoot = true
	o.DNS01CheckRetryPeriod = 10 * time.Second
	o.CertificateRequestMinimumBackoffDuration, o.CertificateRequestMaximumBackoffDuration = time.Hour, 32*time.Hour
	o.DefaultAutoCertificateAnnotations = []string{"kubernetes.io/tls-acme"}
	pflag.StringVar(&o.ClusterResourceNamespace, "cluster-resource-namespace", "kube-system", "")
	pflag.StringVar(&o.HTTP01SolverImage, "acme-http01-solver-image", "", "")
	pflag.StringVar(&o.DefaultIssuerName, "default-issuer-name", "", "")
	pflag.StringVar(&o.DefaultIssuerKind, "default-issuer-kind", "Issuer", "")
	pflag.StringVar(&o.DefaultIssuerGroup, "default-issuer-group", "cert-manager.io", "")
	pflag.IntVar(&o.MaxConcurrentChallenges, "max-concurrent-challenges", 60, "")
	pflag.StringVar(&o.Kubeconfig, "kubeconfig", "", "")
	healthAddress := pflag.String("internal-healthz-listen-address", ":9403", "")
	pflag.Parse()

	factory := must(controller.NewContextFactory(ctx, o))
	for _, name := range defaults.DefaultEnabledControllers {
		one := must(controller.Known()[name](factory))
		go func() { check(one.Run(5, ctx)) }()
	}
	shared := must(factory.Build())
	shared.SharedInformerFactory.Start(ctx.Done())
	shared.KubeSharedInformerFactory.Start(ctx.Done())
	shared.HTTP01ResourceMetadataInformersFactory.Start(ctx.Done())
	// The chart's liveness probe.
	return http.ListenAndServe(*healthAddress, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
}

func runWebhook(ctx context.Context) error {
	settings := must(options.NewWebhookConfiguration())
	options.AddConfigFlags(pflag.CommandLine, settings)
	pflag.Parse()
	return must(webhook.NewCertManagerWebhookServer(klog.Background(), *settings)).Run(ctx)
}

func runInjector(ctx context.Context) error {
	// The injector watches only the metadata of Secrets, and a second cache could lag behind that watch.
	uncached := client.Options{Cache: &client.CacheOptions{DisableFor: []client.Object{&corev1.Secret{}}}}
	config := util.RestConfigWithUserAgent(ctrl.GetConfigOrDie(), "cainjector")
	manager := must(ctrl.NewManager(config, ctrl.Options{Client: uncached}))
	kinds := map[string]bool{
		cainjector.MutatingWebhookConfigurationName: true, cainjector.ValidatingWebhookConfigurationName: true,
	}
	check(cainjector.RegisterAllInjectors(ctx, manager, cainjector.SetupOptions{EnabledReconcilersFor: kinds}))
	return manager.Start(ctx)
}

func runSolver(context.Context) error {
	var server solver.HTTP01Solver
	pflag.IntVar(&server.ListenPort, "listen-port", 0, "")
	pflag.StringVar(&server.Domain, "domain", "", "")
	pflag.StringVar(&server.Token, "token", "", "")
	pflag.StringVar(&server.Key, "key", "", "")
	pflag.Parse()
	return server.Listen(klog.Background())
}
