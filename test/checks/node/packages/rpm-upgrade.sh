# The .rpm $1 passes rpmlint, and its scripts behave as those of the .deb on installation and upgrade.
cd "$(mktemp -d /var/tmp/XXXXXX)"
cat > filters.toml <<'END'
Filters = [
  # The package is unsigned, and has no home page or manual page.
  "no-(signature|packager-tag|group-tag|url-tag|documentation|manual-page-for-binary)", "invalid-buildhost",
  # Node and its modules are packed as their makers built them.
  "/usr/lib/troupe/node_modules/",
  # These run in the demo's image.
  "non-executable-script /usr/lib/troupe/deploy/examples/",
  # Debian's rpmlint has no list of licences. The scripts keep the previous version's files, as tested below.
  "invalid-license Apache-2.0", "dangerous-command-in",
]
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
