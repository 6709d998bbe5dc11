# shellcheck shell=bash
# Makes the copy of the repository from which scripts/release builds, with the release's version, addresses and maintainers.

as_xml() { sed 's/&/\&amp;/g; s/</\&lt;/g; s/>/\&gt;/g' <<<"$1"; }
as_yaml() { jq -n --arg text "$1" '$text'; }
name_of() { printf '%s' "${1% <*}"; }
email_of() { tr -d '>' <<<"${1##*<}"; }

# edit FILE COMMAND...: passes the file through the command.
edit() {
    "${@:2}" <"$1" >"$WORK/edited"
    cat "$WORK/edited" >"$1"
}

# A clone, because the tests need the history.
prepare_source() {
    COMMIT=$(git -C "$ROOT" rev-parse HEAD)
    git clone --quiet --no-checkout "$ROOT" "$SOURCE"
    git -C "$SOURCE" checkout --quiet -B release "$COMMIT"
    set_version
    describe_project "$SOURCE/pom.xml"
    describe_project "$SOURCE/bom/pom.xml"
}

set_version() {
    local old file
    old=$(sed -n 's|^  <version>\(.*-SNAPSHOT\)</version>$|\1|p' "$SOURCE/pom.xml")
    [ -n "$old" ] || fail "pom.xml has no version that ends in -SNAPSHOT"
    git -C "$SOURCE" grep -lF "$old" -- '*pom.xml' '*.md' helm/canvass/Chart.yaml ':!CHANGELOG.md' \
        ':!docs/reference/versions.md' ':!*/src/test/*' | while IFS= read -r file; do
        edit "$SOURCE/$file" sed "s/${old//./\\.}/$VERSION/g"
    done
}

# Adds what a public Maven repository requires. Without the attributes, Maven appends each module's name to the addresses.
describe_project() {
    local maintainer developers="" elements
    for maintainer in "${MAINTAINERS[@]}"; do
        developers+="
    <developer>
      <name>$(as_xml "$(name_of "$maintainer")")</name>
      <email>$(as_xml "$(email_of "$maintainer")")</email>
    </developer>"
    done
    elements="  <url>$URL</url>
  <scm child.scm.url.inherit.append.path=\"false\" child.scm.connection.inherit.append.path=\"false\">
    <url>$SCM</url>
    <connection>scm:git:$SCM</connection>
  </scm>
  <developers>$developers
  </developers>"
    # shellcheck disable=SC2016 # The program is awk's.
    edit "$1" env "ELEMENTS=$elements" awk '
        { sub(/^<project /, "<project child.project.url.inherit.append.path=\"false\" "); print }
        $0 == "  </licenses>" { print ENVIRON["ELEMENTS"] }'
}

# describe_chart FOLDER: for a copy of the chart, because the chart's tests compare its defaults with the manual.
describe_chart() {
    local maintainer
    edit "$1/values.yaml" sed "s|^  repository: canvass\$|  repository: \"$IMAGE\"|"
    # shellcheck disable=SC2016 # The quotes are Markdown's.
    edit "$1/README.md" sed '/^| `image.repository`/ s|`"canvass"`|`"'"$IMAGE"'"`|; s| --set image.repository=[^ ]*||'
    {
        printf 'home: %s\nsources: [%s]\nmaintainers:\n' "$(as_yaml "$URL")" "$(as_yaml "$SCM")"
        for maintainer in "${MAINTAINERS[@]}"; do
            printf '  - name: %s\n' "$(as_yaml "$(name_of "$maintainer")")"
            printf '    email: %s\n' "$(as_yaml "$(email_of "$maintainer")")"
        done
    } >>"$1/Chart.yaml"
    cp "$SOURCE/LICENSE" "$1"
}

# Some tests clone the last commit. This follows the build, so that the artifacts name the real commit.
commit_version() {
    git -C "$SOURCE" clean --quiet -dfx
    git -C "$SOURCE" -c user.name=Canvass -c user.email=canvass@localhost -c commit.gpgsign=false \
        commit --quiet --no-verify --all --message "Set the version $VERSION"
}
