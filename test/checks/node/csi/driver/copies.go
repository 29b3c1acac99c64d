package main

import (
	"errors"
	"os"
	"path/filepath"
	"sync"

	"github.com/container-storage-interface/spec/lib/go/csi"
)

// copies gives snapshots and clones their files. Kubernetes' driver only records that they exist.
type copies struct {
	sync.Mutex
	data string
	// The directory of each volume, by its ID.
	volumes map[string]string
}

func (c *copies) snapshot(id string) string {
	return filepath.Join(c.data, "snapshot-"+id)
}

// after is called when the driver has answered a request. A request may be repeated.
func (c *copies) after(request, reply any) error {
	c.Lock()
	defer c.Unlock()
	switch request := request.(type) {
	case *csi.CreateVolumeRequest:
		directory, source := filepath.Join(c.data, request.Name), request.VolumeContentSource
		c.volumes[reply.(*csi.CreateVolumeResponse).Volume.VolumeId] = directory
		if snapshot := source.GetSnapshot(); snapshot != nil {
			return copyOnce(c.snapshot(snapshot.SnapshotId), directory)
		}
		if volume := source.GetVolume(); volume != nil {
			return copyOnce(c.volumes[volume.VolumeId], directory)
		}
	case *csi.CreateSnapshotRequest:
		return copyOnce(c.volumes[request.SourceVolumeId], c.snapshot(reply.(*csi.CreateSnapshotResponse).Snapshot.SnapshotId))
	case *csi.DeleteSnapshotRequest:
		return os.RemoveAll(c.snapshot(request.SnapshotId))
	}
	return nil
}

func copyOnce(from, to string) error {
	if _, err := os.Stat(to); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	// A volume that was never mounted has no directory yet.
	if err := os.MkdirAll(from, 0o755); err != nil {
		return err
	}
	return os.CopyFS(to, os.DirFS(from))
}
