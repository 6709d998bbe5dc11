# shellcheck shell=bash
# Signs files with the GnuPG key KEY. Needs common.sh.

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

# Writes SHA256SUMS for all artifacts, its signature, and the public key.
sign_folder() {
    (cd "$1" && sha256sum canvass-* >SHA256SUMS)
    sign "$1/SHA256SUMS"
    gpg --armor --export "$KEY" >"$1/KEYS"
}
