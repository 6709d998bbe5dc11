# shellcheck shell=bash
# Provides what the tests need. Source this file after bin/lib/common.sh, in the repository's root.

TOOLS=$(cache_folder)/tools
readonly TOOLS
APT_IS_CURRENT=""

has() { command -v "$1" >/dev/null 2>&1; }

as_root() {
    if [ "$(id -u)" -eq 0 ]; then "$@"; else sudo "$@"; fi
}

update_apt() {
    has apt-get || fail "missing: $*. This is not Debian or Ubuntu, so install them by hand."
    [ -n "$APT_IS_CURRENT" ] || as_root apt-get update -qq
    APT_IS_CURRENT=yes
}

# unpack PROGRAM PACKAGE: unpacks only the program, because installing the package would start a server.
unpack() {
    local program=$1 package=$2 folder
    update_apt "$program"
    folder=$(mktemp -d)
    (cd "$folder" && apt-get download -qq "$package" && dpkg-deb -x ./*.deb .)
    mkdir -p "$TOOLS"
    mv "$folder"/usr/*bin/"$program" "$TOOLS/"
    rm -rf "$folder"
}

unpack_promtool() {
    update_apt promtool
    # Newer distributions have a separate package.
    if apt-cache show promtool 2>/dev/null | grep '^Package:' >/dev/null; then
        unpack promtool promtool
    else
        unpack promtool prometheus
    fi
}

# from_conda_forge PROGRAM PACKAGE: for programs that Debian lacks.
from_conda_forge() {
    local program=$1 package=$2
    has micromamba || fail "missing: $program. Install it, or micromamba."
    micromamba create -q -y -p "$TOOLS/$program-package" -c conda-forge "$package"
    ln -sf "$program-package/bin/$program" "$TOOLS/$program"
}

# Adds a browser to `missing`. The headless shell is quicker, but not every distribution has it.
choose_browser() {
    update_apt chromium
    if apt-cache show chromium-headless-shell 2>/dev/null | grep '^Package:' >/dev/null; then
        missing+=(chromium-headless-shell)
    else
        missing+=(chromium)
    fi
}

install_tools() {
    local missing=()
    has mvn || missing+=(maven)
    has git || missing+=(git)
    has curl || missing+=(curl ca-certificates)
    has age || missing+=(age)
    has gpg || missing+=(gpg gpg-agent)
    has gpgv || missing+=(gpgv)
    has jq || missing+=(jq)
    has openssl || missing+=(openssl)
    has shellcheck || missing+=(shellcheck)
    has cc || missing+=(gcc libc6-dev)
    has ps || missing+=(procps)
    has ss || missing+=(iproute2)
    has nft || has /usr/sbin/nft || missing+=(nftables)
    { has prlimit && has setsid; } || missing+=(util-linux)
    has chromium-headless-shell || has chromium || has google-chrome || choose_browser
    has ssh || missing+=(openssh-client)
    has systemd-nspawn || missing+=(systemd-container)
    has debootstrap || has /usr/sbin/debootstrap || missing+=(debootstrap)
    has node || missing+=(nodejs)
    has npm || missing+=(npm)
    find_java_home >/dev/null || missing+=("openjdk-$NEEDED_JAVA-jdk-headless")
    if [ ${#missing[@]} -gt 0 ]; then
        update_apt "${missing[@]}"
        as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}"
    fi
    PATH=$PATH:$TOOLS
    has promtool || unpack_promtool
    has etcd || unpack etcd etcd-server
    has etcdctl || unpack etcdctl etcd-client
    has nginx || unpack nginx nginx
    has tinyproxy || unpack tinyproxy tinyproxy-bin
    has traefik || from_conda_forge traefik traefik=3.7.1
    has actionlint || from_conda_forge actionlint actionlint
    has gradle || from_conda_forge gradle gradle=9.3.1
    has weed || from_conda_forge weed seaweedfs=4.18
    # Maven then compiles in its own JVM. On an older JDK, it starts a compiler for each source folder.
    JAVA_HOME=$(require_java_home)
    export JAVA_HOME
    echo "JDK for the project: $JAVA_HOME."
}

# The upgrade tests build the last release from its commit.
fetch_history() {
    if [ "$(git rev-parse --is-shallow-repository)" = true ]; then
        git fetch --quiet --unshallow || echo "The history of this shallow clone could not be fetched. The upgrade tests need it." >&2
    fi
}
