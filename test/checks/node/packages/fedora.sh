# Makes this Debian look like Fedora to dnf and Troupe. `publish NAME VERSION [TAG]` adds a package to its repository.
printf 'ID=fedora\nVERSION_ID=42\n' > /etc/os-release
mkdir -p /etc/yum.repos.d /etc/dnf/vars /srv/repository /srv/files
echo 42 > /etc/dnf/vars/releasever
printf '[local]\nname=local\nbaseurl=file:///srv/repository\ngpgcheck=0\nmetadata_expire=0\n' > /etc/yum.repos.d/local.repo

# The files of a package are those in /srv/files/NAME. Installing a server enables its service, as a preset could.
cat > /usr/local/bin/publish <<'END'
#!/bin/sh -e
mkdir -p "/srv/files/$1/usr/lib/systemd/system"
printf '[Service]\nExecStart=/bin/sleep infinity\n[Install]\nWantedBy=multi-user.target\n' > "/srv/files/$1/usr/lib/systemd/system/$1.service"
cat > /tmp/package.spec <<SPEC
Name: $1
Version: $2
Release: 1
Summary: A stand-in
License: Apache-2.0
AutoReqProv: no
${3:-}
%description
%install
cp -a /srv/files/$1/. %{buildroot}
%post
systemctl enable --now $1
%files
$(cd "/srv/files/$1" && find . -type f | cut -c 2-)
SPEC
rpmbuild --quiet -bb --define '_rpmdir /srv/repository' --define '__os_install_post %{nil}' /tmp/package.spec
createrepo_c --quiet /srv/repository
END
chmod 755 /usr/local/bin/publish

# What Debian's packages provide here, under Fedora's names.
publish system 1 'Provides: /bin/sh, glibc = 2.36, libatomic, libstdc++ = 12, iproute, nftables, perl-interpreter, util-linux, coreutils, findutils'
dnf -qy install system

# The servers are real: fedora.ts has copied Debian 12's NATS, and Debian 13's Valkey with its libraries.
mkdir -p /srv/files/valkey/usr/bin
for name in valkey-server valkey-cli valkey-check-rdb; do
  printf '#!/bin/sh\nexec /opt/valkey/lib/ld-linux-* --library-path /opt/valkey/lib /opt/valkey/bin/%s "$@"\n' $name > /srv/files/valkey/usr/bin/$name
  chmod 755 /srv/files/valkey/usr/bin/$name
done
