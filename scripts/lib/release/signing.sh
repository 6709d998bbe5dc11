# shellcheck shell=bash
# Signs the release VERSION with the GnuPG key KEY. Needs common.sh and pack.sh.
# This runs beside the secret key, so it must run no build tool and no artifact.

# No build or test may see the passphrase.
PASSPHRASE=${CANVASS_KEY_PASSPHRASE:-}
unset CANVASS_KEY_PASSPHRASE

# Prints the signature of the standard input.
signature() {
    local command=(gpg --quiet --armor --detach-sign --local-user "$KEY")
    if [ -n "$PASSPHRASE" ]; then
        "${command[@]}" --batch --pinentry-mode loopback --passphrase-fd 3 3<<<"$PASSPHRASE"
    else
        "${command[@]}"
    fi
}

sign() { signature <"$1" >"$1.asc"; }

check_key() {
    require_command gpg "Install GnuPG."
    signature </dev/null >/dev/null ||
        fail "GnuPG cannot sign with the key '$KEY'. It is missing or expired, or its passphrase is wrong."
}

# A link could expose the key, and a hidden file could configure Git.
check_plain_files() {
    local other
    other=$(cd "$1" && LC_ALL=C find . -mindepth 1 \
        \( ! -type f ! -type d -o -name '.*' -o -name '*[!A-Za-z0-9._-]*' \))
    [ -z "$other" ] || fail "a release has only plain files with plain names, but $1 has: $other"
}

# Signs the libraries in the subfolder "maven", and replaces it with their bundle.
# Then writes SHA256SUMS for all artifacts, its signature, and the public key.
sign_folder() {
    local file
    check_plain_files "$1"
    find "$1/maven" -name '*.jar' -o -name '*.pom' -o -name '*.module' |
        while IFS= read -r file; do sign "$file"; done
    pack "$1/maven" --format=zip -1 >"$1/canvass-maven-$VERSION.zip"
    rm -r "$1/maven"
    (cd "$1" && sha256sum canvass-* >SHA256SUMS)
    sign "$1/SHA256SUMS"
    gpg --armor --export "$KEY" >"$1/KEYS"
}
