# The .rpm $1 passes rpmlint, and its scripts behave as those of the .deb on installation and upgrade.
cd "$(mktemp -d /var/tmp/XXXXXX)"
# Accepted: the package is unsigned, has no home page or manual page, and brings its own Node in /usr/lib/troupe.
cat > filters.toml <<'END'
Filters = ["no-(signature|packager-tag|group-tag|url-tag|documentation|manual-page-for-binary)", "invalid-buildhost"]
END
rpmlint --config filters.toml "$1"
if systemctl list-unit-files 'troupe*' | grep -E '^\S+ +enabled'; then exit 1; fi
[ -z "$(systemctl list-units --no-legend 'troupe*')" ]

bundle=/usr/lib/troupe/build/bundle
cat > old.spec <<END
Name: troupe
Version: 0.0.1
Release: 1
Summary: An earlier version
License: Apache-2.0
%description
%install
install -D /dev/null %{buildroot}$bundle/chunk-OLD.js
%postun
$(rpm -qp --queryformat '%{POSTUN}' "$1")
%files
/usr/lib/troupe
END
rpmbuild --quiet -bb --define "_rpmdir $PWD" old.spec
dnf -qy downgrade ./*/troupe-0.0.1-*.rpm
dnf -qy upgrade "$1"
[ -e $bundle/chunk-OLD.js ]
dnf -qy reinstall "$1"
[ ! -e $bundle/chunk-OLD.js ]
[ ! -e $bundle.before ]
troupe --version
