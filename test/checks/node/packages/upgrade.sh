# Servers load parts of their own version for as long as they run: an upgrade of the package leaves those until the next one.
bundle=usr/lib/troupe/build/bundle
folder=$(mktemp -d /var/tmp/XXXXXX)
dpkg-deb --raw-extract "$1" "$folder/old"
mv "$(find "$folder/old/$bundle" -name 'chunk-*' | head -n 1)" "$folder/old/$bundle/chunk-OLD.js"
sed -i 's/^Version: .*/Version: 0.0.1/' "$folder/old/DEBIAN/control"
dpkg-deb -Znone --build "$folder/old" "$folder/old.deb"
dpkg --install "$folder/old.deb"
dpkg --install "$1"
[ -e /$bundle/chunk-OLD.js ]
dpkg --install "$1"
[ ! -e /$bundle/chunk-OLD.js ]
rm -r "$folder"
troupe --version
