# shellcheck shell=bash
# Packs a folder for the commit that is checked out in SOURCE. Its temporary files go to WORK.

# pack FOLDER [OPTION OF GIT ARCHIVE]...: prints an archive with a fixed order and the commit's date.
pack() (
    date="$(git -C "$SOURCE" log -1 --format=%ct) +0000"
    export GIT_DIR=$WORK/pack.git GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
    export GIT_AUTHOR_DATE=$date GIT_COMMITTER_DATE=$date
    rm -rf "$GIT_DIR"
    mkdir -p "$GIT_DIR"
    cd "$1" || exit
    git --work-tree=. init --quiet
    git -c core.compression=0 add --force .
    git -c user.name=Canvass -c user.email=canvass@localhost commit --quiet --message release
    git -c tar.umask=022 archive "${@:2}" HEAD
)
