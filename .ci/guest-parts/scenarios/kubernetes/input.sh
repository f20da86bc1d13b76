#!/bin/bash
# Adds the base image, and conda-forge's builds of Kubernetes, which Debian lacks.
# shellcheck disable=SC2154 # .ci/guest sets the variables
add_release
ln "$root/base-image.tar" "$input"

packages=(kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-client=1.34 kubernetes-helm=4.2 etcd=3.4 coredns=1.8 cni-plugins=1.3)
programs=$checkout/target/guest/programs-$(sha256sum <<<"${packages[*]}" | cut -c 1-12)
if [ ! -d "$programs" ]; then
    command -v micromamba >/dev/null || fail "micromamba is missing; the comment of .ci/guest lists what it needs"
    say "installing ${packages[*]}"
    rm -rf "$programs.new"
    micromamba create -q -y -p "$programs.new" -c conda-forge --no-deps "${packages[@]}"
    mv "$programs.new" "$programs"
fi
mkdir "$input/bin"
cp -lL "$programs"/bin/{kube-{apiserver,controller-manager,scheduler,proxy},kubelet,kubectl,helm,etcd,coredns} "$input/bin"
cp -lL "$programs"/lib/cni/{ptp,host-local,loopback} "$input/bin"
openssl ecparam -name prime256v1 -genkey -noout -out "$input/service-accounts.key"
