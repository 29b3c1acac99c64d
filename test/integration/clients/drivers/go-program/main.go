// Speaks to a cluster as operators in Go do: protobuf bodies, an informer that begins with a streamed list, dynamic and metadata-only clients.
// Arguments: a kubeconfig and a namespace. Prints what it saw, line by line; the test beside it knows what that must be.
package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
)

var (
	ctx        = context.Background()
	configMaps = schema.GroupVersionResource{Version: "v1", Resource: "configmaps"}
	streamed   atomic.Int32
)

func must[T any](value T, err error) T {
	if err != nil {
		fmt.Println("error:", err)
		os.Exit(1)
	}
	return value
}

// counter counts lists that are asked for as watches.
type counter struct{ next http.RoundTripper }

func (c counter) RoundTrip(request *http.Request) (*http.Response, error) {
	if strings.Contains(request.URL.RawQuery, "sendInitialEvents=true") {
		streamed.Add(1)
	}
	return c.next.RoundTrip(request)
}

// protobufClient is what controller-runtime makes for built-in types.
func protobufClient(config *rest.Config) *rest.RESTClient {
	scheme := runtime.NewScheme()
	must(0, corev1.AddToScheme(scheme))
	own := rest.CopyConfig(config)
	own.APIPath = "/api"
	own.GroupVersion = &corev1.SchemeGroupVersion
	own.ContentType = runtime.ContentTypeProtobuf
	own.NegotiatedSerializer = serializer.NewCodecFactory(scheme).WithoutConversion()
	return must(rest.RESTClientFor(own))
}

func informer(client *rest.RESTClient, namespace string, events chan<- string) cache.SharedInformer {
	request := func(options metav1.ListOptions) *rest.Request {
		options.LabelSelector = "seen"
		return client.Get().Namespace(namespace).Resource("configmaps").VersionedParams(&options, metav1.ParameterCodec)
	}
	source := &cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, options metav1.ListOptions) (runtime.Object, error) {
			list := &corev1.ConfigMapList{}
			return list, request(options).Do(ctx).Into(list)
		},
		WatchFuncWithContext: func(ctx context.Context, options metav1.ListOptions) (watch.Interface, error) {
			options.Watch = true
			return request(options).Watch(ctx)
		},
	}
	made := cache.NewSharedInformer(source, &corev1.ConfigMap{}, 0)
	tell := func(verb string, object any) {
		configMap := object.(*corev1.ConfigMap)
		events <- fmt.Sprintf("%s %s %s", verb, configMap.Name, configMap.Data["color"])
	}
	must(made.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc:    func(object any) { tell("add", object) },
		UpdateFunc: func(_, object any) { tell("update", object) },
		DeleteFunc: func(object any) { tell("delete", object) },
	}))
	return made
}

func configMap(name, color string) *corev1.ConfigMap {
	labels := map[string]string{"seen": ""}
	return &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels}, Data: map[string]string{"color": color}}
}

func main() {
	config := must(clientcmd.BuildConfigFromFlags("", os.Args[1]))
	namespace := os.Args[2]
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return counter{next} })
	typed := protobufClient(config)
	objects := must(dynamic.NewForConfig(config)).Resource(configMaps).Namespace(namespace)

	create := func(name, color string) {
		created := &corev1.ConfigMap{}
		must(0, typed.Post().Namespace(namespace).Resource("configmaps").Body(configMap(name, color)).Do(ctx).Into(created))
	}
	create("before", "red")
	events := make(chan string, 100)
	watched := informer(typed, namespace, events)
	stop := make(chan struct{})
	go watched.Run(stop)
	if !cache.WaitForCacheSync(stop, watched.HasSynced) {
		os.Exit(1)
	}
	create("after", "blue")
	patch := []byte(`{"data":{"color":"green"}}`)
	must(objects.Patch(ctx, "after", types.MergePatchType, patch, metav1.PatchOptions{}))
	grace := int64(0)
	options := &metav1.DeleteOptions{GracePeriodSeconds: &grace}
	must(0, typed.Delete().Namespace(namespace).Resource("configmaps").Name("before").Body(options).Do(ctx).Error())
	for range 4 {
		select {
		case event := <-events:
			fmt.Println(event)
		case <-time.After(10 * time.Second):
			fmt.Println("no more events")
		}
	}
	close(stop)
	fmt.Println("streamed lists:", streamed.Load())

	page := must(objects.List(ctx, metav1.ListOptions{Limit: 1}))
	rest := must(objects.List(ctx, metav1.ListOptions{Limit: 10, Continue: page.GetContinue()}))
	fmt.Println("pages:", len(page.Items), len(rest.Items))
	names := must(must(metadata.NewForConfig(config)).Resource(configMaps).Namespace(namespace).List(ctx, metav1.ListOptions{LabelSelector: "seen"}))
	fmt.Println("metadata:", names.Items[0].Name, names.Items[0].Kind)
	_, err := objects.Create(ctx, &unstructured.Unstructured{Object: map[string]any{"kind": "ConfigMap", "apiVersion": "v1", "metadata": map[string]any{"name": "after"}}}, metav1.CreateOptions{})
	fmt.Println("error:", err)
}
