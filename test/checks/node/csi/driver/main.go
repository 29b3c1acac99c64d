// Command driver is the storage driver with which Kubernetes tests itself, but with real mounts: driver SOCKET DATA NAME.
//
// Before and after each call of a node it says `<number> stage before` and the like, and goes on when it reads that number. It ends when nobody can write to it any more.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path"
	"path/filepath"
	"sync"
	"syscall"

	"google.golang.org/grpc"
	"k8s.io/kubernetes/test/e2e/storage/drivers/csi-test/driver"
	"k8s.io/kubernetes/test/e2e/storage/drivers/csi-test/mock/service"
)

// mounts gives each volume a folder of this machine, which outlives its pods.
type mounts struct {
	service.OSDirIO
	data string
}

// Mkdir is asked for a pod's `<volume>/mount`.
func (m mounts) Mkdir(target string) error {
	folder := filepath.Join(m.data, filepath.Base(filepath.Dir(target)))
	for _, each := range []string{folder, target} {
		if err := os.MkdirAll(each, 0o755); err != nil {
			return err
		}
	}
	if err := os.WriteFile(filepath.Join(folder, "name"), []byte(filepath.Base(folder)), 0o644); err != nil {
		return err
	}
	return syscall.Mount(folder, target, "", syscall.MS_BIND, "")
}

// RemoveAll leaves what the volume has.
func (m mounts) RemoveAll(target string) error {
	err := syscall.Unmount(target, 0)
	if err != nil && !errors.Is(err, syscall.EINVAL) && !errors.Is(err, syscall.ENOENT) {
		return err
	}
	if err = os.Remove(target); errors.Is(err, os.ErrNotExist) {
		return nil
	}
	return err
}

var steps = map[string]string{
	"NodeStageVolume":     "stage",
	"NodePublishVolume":   "publish",
	"NodeUnpublishVolume": "unpublish",
	"NodeUnstageVolume":   "unstage",
	"NodeExpandVolume":    "expand",
}

// stops are the calls that wait for a word.
type stops struct {
	sync.Mutex
	last    int
	waiting map[string]chan struct{}
	copies  *copies
}

func (s *stops) at(point string) {
	s.Lock()
	s.last++
	number, free := fmt.Sprint(s.last), make(chan struct{})
	s.waiting[number] = free
	fmt.Println(number, point)
	s.Unlock()
	<-free
}

func (s *stops) free(number string) {
	s.Lock()
	defer s.Unlock()
	if free, found := s.waiting[number]; found {
		delete(s.waiting, number)
		close(free)
	}
}

func (s *stops) intercept(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	step, found := steps[path.Base(info.FullMethod)]
	if !found {
		reply, err := handle(ctx, request)
		if err == nil {
			err = s.copies.after(request, reply)
		}
		return reply, err
	}
	s.at(step + " before")
	reply, err := handle(ctx, request)
	s.at(step + " after")
	return reply, err
}

func main() {
	socket, data, name := os.Args[1], os.Args[2], os.Args[3]
	volumes := service.New(service.Config{
		DriverName:            name,
		PermissiveTargetPath:  true,
		NodeExpansionRequired: true,
		DisableAttach:         len(os.Args) > 4 && os.Args[4] == "unattached",
		IO:                    mounts{data: data},
	})
	listener, err := net.Listen("unix", socket)
	if err != nil {
		panic(err)
	}
	calls := &stops{waiting: map[string]chan struct{}{}, copies: &copies{data: data, volumes: map[string]string{}}}
	server := driver.NewCSIDriver(&driver.CSIDriverServers{Controller: volumes, Identity: volumes, Node: volumes})
	if err := server.Start(listener, calls.intercept); err != nil {
		panic(err)
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		calls.free(lines.Text())
	}
	os.Remove(socket)
}
