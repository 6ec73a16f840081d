#!/bin/sh
# Builds the OCI layout `image` without a registry, from the installed .NET 10 SDK and the libraries that it loads.
set -eu
cd "$(dirname "$0")"
dotnet=$(dirname "$(realpath "$(command -v dotnet)")")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/root

dotnet publish --artifacts-path "$work/artifacts" --output "$root/app" --disable-build-servers
mkdir -p "$root/usr/share/dotnet" "$root/usr/lib" "$root/data" "$root/tmp"
cp -r "$dotnet/dotnet" "$dotnet/host" "$dotnet/shared" "$root/usr/share/dotnet"
# .NET loads ICU and OpenSSL with dlopen.
loaded=$(PATH=$PATH:/sbin ldconfig -p | awk '/lib(icui18n|ssl)\.so\./ { print $NF }')
for library in $loaded $(ldd $loaded "$dotnet"/shared/*/*/libcoreclr.so | awk '$3 ~ /^\// { print $3 }'); do
  cp "$library" "$root/usr/lib"
done
cp --parents "$(ldd /bin/sh | awk '/ld-linux/ { print $1 }')" "$root"

rm -rf image
buildah --root "$work/store" --storage-driver vfs build --isolation chroot --file Dockerfile --tag oci:image:latest "$root"
