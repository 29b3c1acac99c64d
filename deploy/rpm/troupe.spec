# `npm run package -- rpm` fills in the placeholders. The scripts are those of the Debian package, called as dpkg would.

# The files are prebuilt, and must be packed as they are.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none

Name: troupe
Version: @VERSION@
Release: 1
Summary: Container orchestrator that speaks the Kubernetes API
License: Apache-2.0
# The bundled Node and its modules are private: they provide nothing to other packages.
AutoReqProv: no
Requires: glibc >= 2.34, libatomic, libstdc++ >= 11, iproute, nftables, perl-interpreter, util-linux
Requires(pre,posttrans,postun): coreutils, findutils
Recommends: (moby-engine or docker-ce or containerd or containerd.io or cri-o), ipvsadm
Suggests: valkey, nats-server, etcd, haproxy, nfs-utils

%description
Includes its own Node.js. "troupe init" and the first Ingress install the
suggested servers when they are needed.

%install
cp -a "%{staged}/." "%{buildroot}"

%pre
if [ "$1" -gt 1 ]; then set -- upgrade; else set -- install; fi
@PREINST@

%posttrans
# An upgrade removes the old files after the post script, so they can be restored only here.
set -- configure
@POSTINST@

%postun
if [ "$1" -eq 0 ]; then set -- remove; else set -- upgrade; fi
@POSTRM@

%files
/usr/bin/troupe
/usr/lib/troupe
/usr/lib/systemd/system/troupe*.service
%license /usr/share/licenses/troupe

%changelog
* @DATE@ Troupe <root@localhost> - @VERSION@-1
- See /usr/lib/troupe/CHANGELOG.md.
