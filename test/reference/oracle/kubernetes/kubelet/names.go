package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"sort"
	"strings"

	v1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/record"
	"k8s.io/klog/v2"
	"k8s.io/kubernetes/pkg/kubelet"
	"k8s.io/kubernetes/pkg/kubelet/kuberuntime"
	"k8s.io/kubernetes/pkg/kubelet/network/dns"
	"k8s.io/kubernetes/pkg/kubelet/util"
)

const domain = "cluster.local"

func configurer(servers []string, file string) (*dns.Configurer, *record.FakeRecorder) {
	addresses := []net.IP{}
	for _, server := range servers {
		addresses = append(addresses, net.ParseIP(server))
	}
	told := record.NewFakeRecorder(10)
	return dns.NewConfigurer(told, &v1.ObjectReference{}, nil, addresses, domain, file), told
}

func answerResolver(question json.RawMessage) string {
	var asked struct {
		Pod     *v1.Pod
		Host    string
		Cluster []string
	}
	read(question, &asked)
	file, err := os.CreateTemp("", "resolv")
	if err != nil {
		panic(err)
	}
	defer os.Remove(file.Name())
	file.WriteString(asked.Host)
	file.Close()
	configurer, told := configurer(asked.Cluster, file.Name())
	config, err := configurer.GetPodDNS(context.Background(), asked.Pod)
	if err != nil {
		return err.Error()
	}
	sort.Strings(config.Options)
	lines := []string{strings.Join(config.Servers, " "), strings.Join(config.Searches, " "), strings.Join(config.Options, " ")}
	close(told.Events)
	for event := range told.Events {
		if strings.Contains(event, "DNSConfigForming") {
			lines = append(lines, event)
		}
	}
	return strings.Join(lines, "\n")
}

func answerHostname(question json.RawMessage) string {
	var pod v1.Pod
	read(question, &pod)
	node := &kubelet.Kubelet{}
	configurer, _ := configurer(nil, "")
	set(node, "dnsConfigurer", configurer)
	name, domain, err := node.GeneratePodHostNameAndDomain(klog.Background(), &pod)
	if err != nil {
		panic(err)
	}
	kernel, err := util.GetNodenameForKernel(name, domain, pod.Spec.SetHostnameAsFQDN)
	if err != nil {
		kernel = err.Error()
	}
	return fmt.Sprintf("%s %s %s", name, domain, kernel)
}

// answerCorrection says whether a container that has failed may start at once after a change.
func answerCorrection(question json.RawMessage) string {
	var asked struct{ Before, After v1.Container }
	read(question, &asked)
	pod := &v1.Pod{}
	return fmt.Sprint(kuberuntime.GetBackoffKey(pod, &asked.Before) != kuberuntime.GetBackoffKey(pod, &asked.After))
}
