package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"unsafe"

	v1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes"
	"k8s.io/kubernetes/pkg/kubelet"
	"k8s.io/kubernetes/pkg/kubelet/configmap"
	kubecontainer "k8s.io/kubernetes/pkg/kubelet/container"
	"k8s.io/kubernetes/pkg/kubelet/secret"
	"k8s.io/kubernetes/pkg/kubelet/util/env"
)

//go:linkname makeEnvironmentVariables k8s.io/kubernetes/pkg/kubelet.(*Kubelet).makeEnvironmentVariables
func makeEnvironmentVariables(node *kubelet.Kubelet, ctx context.Context, pod *v1.Pod, container *v1.Container, podIP string, podIPs []string, volumes kubecontainer.VolumeMap) ([]kubecontainer.EnvVar, error)

// set gives a kubelet a part that it keeps to itself.
func set(node *kubelet.Kubelet, field string, value any) {
	part := reflect.ValueOf(node).Elem().FieldByName(field)
	reflect.NewAt(part.Type(), unsafe.Pointer(part.UnsafeAddr())).Elem().Set(reflect.ValueOf(value))
}

func answerVariableFile(question json.RawMessage) string {
	var asked struct{ Text, Key string }
	read(question, &asked)
	file := filepath.Join(os.TempDir(), fmt.Sprint("variables-", os.Getpid()))
	defer os.Remove(file)
	if err := os.WriteFile(file, []byte(asked.Text), 0o600); err != nil {
		panic(err)
	}
	value, err := env.ParseEnv(file, asked.Key)
	if err != nil {
		return "refused"
	}
	return value
}

type serviceList []*v1.Service

func (l serviceList) List(labels.Selector) ([]*v1.Service, error) { return l, nil }

type configMaps struct {
	configmap.Manager
	known map[string]*v1.ConfigMap
}

func (m configMaps) GetConfigMap(_, name string) (*v1.ConfigMap, error) {
	if found := m.known[name]; found != nil {
		return found, nil
	}
	return nil, errors.NewNotFound(schema.GroupResource{Resource: "configmap"}, name)
}

type secrets struct {
	secret.Manager
	known map[string]*v1.Secret
}

func (m secrets) GetSecret(_, name string) (*v1.Secret, error) {
	if found := m.known[name]; found != nil {
		return found, nil
	}
	return nil, errors.NewNotFound(schema.GroupResource{Resource: "secret"}, name)
}

func answerEnvironment(question json.RawMessage) string {
	var asked struct {
		Pod        *v1.Pod
		Services   serviceList
		ConfigMaps map[string]*v1.ConfigMap
		Secrets    map[string]*v1.Secret
	}
	read(question, &asked)
	node := &kubelet.Kubelet{}
	set(node, "serviceLister", asked.Services)
	set(node, "serviceHasSynced", func() bool { return true })
	set(node, "kubeClient", struct{ kubernetes.Interface }{})
	set(node, "configMapManager", configMaps{known: asked.ConfigMaps})
	set(node, "secretManager", secrets{known: asked.Secrets})
	made, err := makeEnvironmentVariables(node, context.Background(), asked.Pod, &asked.Pod.Spec.Containers[0], "10.0.0.5", []string{"10.0.0.5"}, nil)
	if err != nil {
		return err.Error()
	}
	variables := map[string]string{}
	for _, variable := range made {
		variables[variable.Name] = variable.Value
	}
	return text(variables)
}
